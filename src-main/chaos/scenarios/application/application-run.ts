// Runs a failure scenario for the CLI, which starts the user's application itself. `ScenarioRun` does most of the work, in these steps:
// 1. It creates the scenario's topics, and then calls `prepared`. This file uses that to start the application, and waits until it works.
// 2. It plays the timeline: feeds produce input records while faults are injected. A crashed application is restarted, or fails the run.
// 3. It checks the scenario's expectations against the evidence that it has collected.
// An "instance" is one process of the application. Some scenarios start a second instance beside the first.
import { alterConfigs } from '../../../../broker-core/client/admin/configs.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { Guard } from '../../../base/process/child-processes.ts'
import { plural } from '../../../shared/text/numbers.ts'
import type { ScenarioRunView } from '../../../contract/views/scenarios.ts'
import type { RunTools } from '../../../local-cluster/run-tools.ts'
import { secondInstanceFailure } from './application-faults.ts'
import { ScenarioApplication, type ApplicationExit } from './application.ts'
import type { BaselineRun } from '../baseline/baseline.ts'
import { type CommandOptions, UserCommands } from '../baseline/user-commands.ts'
import { clockText, type Report, withOutcome } from '../report.ts'
import { type RunOptions, ScenarioRun } from '../scenario-run.ts'
import { type Scenario, signalledFaults } from '../scenario.ts'
import { failWithPossibleTimeout } from '../verdicts/verdict.ts'
import { waitUntilApplicationWorks } from './application-start.ts'

interface Options extends Pick<RunOptions, 'name' | 'scenario' | 'brokers' | 'registry' | 'loadSource'>, CommandOptions {
  readonly command: readonly string[]
  /** The id of the application's consumer group or share group. */
  readonly group: string
  /** Kills the application's processes if this process dies. */
  readonly guard: Guard
  /** Whether to restart the application after a crash, as with --restart. The scenario has a setting of its own: see `#shouldRestart`. */
  readonly restarts: boolean
  /** The number of the application's first instance, which it finds in BROKERBENCH_INSTANCE. The default is 1. */
  readonly instance?: number
}

const restartsMax = 20

/** A scenario run that starts its own application, and reports how that application exited. */
export class ApplicationRun {
  readonly ended: Promise<void>
  /** False as long as the cluster is being prepared. */
  wasStarted = false
  readonly #options: Options
  readonly #run: ScenarioRun
  readonly #application: ScenarioApplication
  /** The user's shell commands for results outside Kafka: --reset clears what the application has stored, and --result prints it. */
  readonly #commands: UserCommands
  /** How the application exited, such as "with status 1", if it did so before the timeline began. */
  #earlyExitText: string | undefined
  /** Describes the latest crash after which the application was not restarted. */
  #finalCrashSentence: string | undefined
  #restartCount = 0

  constructor(options: Options) {
    this.#options = options
    this.#commands = new UserCommands(options)
    // The application and the run call each other through this class. The application's callbacks may use `#run`, because it is only
    // started later, when the run calls `prepared`.
    this.#application = new ScenarioApplication({
      ...options,
      onExit: exit => this.#onExit(exit),
      onNote: sentence => this.#run.notes.push(sentence),
      onFailure: reason => this.stop(reason),
    })
    this.#run = new ScenarioRun({
      ...options,
      application: this.#application,
      prepared: (tools, client) => this.#startApplication(tools, client),
      readResult: options.commands.result === undefined ? undefined : signal => this.#commands.readResult(signal),
      say: line => this.#say(line),
    })
    this.ended = this.#run.ended
  }

  /**
   * The run's evidence, and the `lines` that --result printed. Undefined until the run is evaluated. The CLI can first run the application
   * without faults. What it observes in that run is the baseline, with which the runs with faults are compared.
   */
  get observed(): BaselineRun | undefined {
    const { evidence } = this.#run
    if (evidence === undefined) return undefined
    const hasResultCommand = this.#options.commands.result !== undefined
    return { evidence, lines: hasResultCommand ? this.#commands.lines : undefined }
  }

  /** True if a second instance of the application could not start, so that the scenario is skipped. */
  get isSkipped(): boolean {
    return this.#run.failure === secondInstanceFailure
  }

  stop(reason: string): void {
    this.#run.stop(reason)
    // End the application too, because the run may be waiting for it to exit after a stop signal that it ignores.
    void this.#application.end()
  }

  /** Stops the application, and returns the fields of the report. */
  async finish(): Promise<Omit<Report, 'about' | 'version' | 'findings'>> {
    await this.#application.end()
    // `report` and `phase` describe the live run, and are left out of the result.
    const { report: _report, phase: _phase, ...reportFields } = this.#addCrashFailure(this.#run.view())
    const restartNotes =
      this.#restartCount === 0 ? [] : [`The application was restarted ${plural(this.#restartCount, 'time')} after a crash.`]
    return { ...reportFields, notes: [...(this.#options.baseline?.notes ?? []), ...this.#run.notes, ...restartNotes] }
  }

  /** An application that crashed and stayed down fails an implicit expectation. */
  #addCrashFailure(view: ScenarioRunView): ScenarioRunView {
    if (this.isSkipped || this.#finalCrashSentence === undefined) return view
    // On an overloaded computer, even a correct application may crash after a timeout. So the failure is marked as a possible timeout.
    // `review` turns such a failure into an inconclusive verdict if the computer was overloaded during the run.
    const verdict = this.#run.overload.review(failWithPossibleTimeout(this.#finalCrashSentence))
    const crashExpectation = { title: 'The application keeps running', ...verdict }
    // The outcome is derived again from the expectations alone, as for a run that has finished normally.
    const noAbortReason = undefined
    return withOutcome({ ...view, expectations: [crashExpectation, ...view.expectations] }, noAbortReason)
  }

  #say(line: string): void {
    this.#options.write(`${clockText(this.#run.view().elapsedMs)}  ${line}`)
  }

  async #startApplication(tools: RunTools, client: KafkaClient): Promise<void> {
    const { scenario, group } = this.#options
    assertSignalsSupported(scenario)
    // A share consumer cannot choose where it starts, and would skip the records that arrive before it has reached every broker.
    await alterConfigs(client, { type: 'group', name: group }, [
      { name: 'share.auto.offset.reset', operation: 'set', value: 'earliest' },
    ])
    await this.#commands.reset(tools.signal)
    this.#application.start(this.#options.instance ?? 1)
    this.wasStarted = true
    const { brokers, startTimeoutMs } = this.#options
    await waitUntilApplicationWorks(tools, { traffic: brokers.traffic, startTimeoutMs, getExitText: () => this.#earlyExitText })
    this.#say('The application has connected.')
    // Before the scenario's feeds produce any input, check that --reset has left no results behind.
    if (scenario.feeds.length > 0) await this.#commands.checkEmpty(tools.signal)
  }

  /** Called when an instance exits on its own. Records the exit, and returns true if `ScenarioApplication` should restart the instance. */
  #onExit(exit: ApplicationExit): boolean {
    const { phase, elapsedMs } = this.#run.view()
    if (phase === 'ended') return false
    if (phase === 'preparing') {
      // `#startApplication` is waiting for the application to connect, and reads this text.
      this.#earlyExitText = exit.how
      return false
    }
    const sentence = describeExit(exit, elapsedMs)
    if (this.#shouldRestart(exit)) {
      this.#prepareRestart(sentence)
      return true
    }
    this.#say(sentence)
    // A crash fails the run in `#addCrashFailure`. Any other exit is only mentioned in the report.
    if (isApplicationCrash(exit)) this.#finalCrashSentence = sentence
    else this.#run.notes.push(sentence)
    return false
  }

  #prepareRestart(exitSentence: string): void {
    this.#say(`${exitSentence} Restarting it.`)
    this.#restartCount += 1
    // End the crashed process's group sessions now, so that the new process need not wait for their timeout.
    this.#run.expireSessions()
    this.#run.notes.push(exitSentence)
  }

  #shouldRestart(exit: ApplicationExit): boolean {
    if (this.#restartCount >= restartsMax) return false
    const isOtherInstanceRunning = !exit.wasLast
    if (isOtherInstanceRunning) return false
    const { scenario, restarts: restartsAfterCrash } = this.#options
    // If the scenario itself asks for restarts, any exit counts, because Kafka Streams exits with status 0 after a fatal error.
    if (scenario.restarts) return true
    return restartsAfterCrash && exit.hasCrashed
  }
}

/** A crash counts only if no other instance is left. An instance that another one has fenced is right to exit with an error. */
const isApplicationCrash = ({ hasCrashed, wasLast }: ApplicationExit): boolean => hasCrashed && wasLast

function describeExit(exit: ApplicationExit, elapsedMs: number): string {
  const subject = exit.wasLast ? 'The application' : 'One instance'
  return `${subject} ${isApplicationCrash(exit) ? 'crashed' : 'exited'} ${exit.how} at ${clockText(elapsedMs)}.`
}

/** A fault's `application` says what it does to the application. Some of those actions, such as `freeze`, need Unix signals. */
function assertSignalsSupported({ faults }: Scenario): void {
  const signalledFault = faults.find(it => it.application !== undefined && signalledFaults.includes(it.application))
  if (process.platform === 'win32' && signalledFault !== undefined)
    throw new Error(`Windows has no signal to ${signalledFault.application} an application. Run this scenario in WSL`)
}
