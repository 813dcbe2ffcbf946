// Plays a chaos scenario against the user's application. A scenario schedules faults, which hit the cluster or the application, and
// feeds, which produce input records. A "poison" feed is one record that the application cannot parse.
// A fault tests something only if the application is working before and after it, for example by consuming records. So the schedule runs
// on a clock that can be stopped: if a fault is planned at 1 s and the application needs 5 s to start, the clock stays at 1 s until then.
import { setTimeout as pause } from 'node:timers/promises'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { partitionName } from '../../../broker-core/kafka/model/ids.ts'
import { describeFault } from '../../../broker-core/traffic/faults/describe-fault.ts'
import type { Fault } from '../../../broker-core/traffic/faults/fault.ts'
import { type Journal, nameHash } from '../../../broker-core/traffic/journal/journal.ts'
import type { RequestHold } from '../../../broker-core/traffic/journal/request-hold.ts'
import type { ScenarioFaultView } from '../../contract/views/scenarios.ts'
import type { RunTools } from '../../local-cluster/run-tools.ts'
import {
  type ApplicationControl,
  describeApplicationFault,
  playApplicationFault,
  withMoment,
} from './application/application-faults.ts'
import { ApplicationWaiter } from './application/application-waiter.ts'
import { Feeder, type InputSource } from './feed.ts'
import { RepeatingFault } from './repeating-fault.ts'
import type { ApplicationFault, PlannedFault, PoisonFeed, Scenario, Trigger } from './scenario.ts'
import { TimelineClock } from './timeline-clock.ts'
import type { RequestHistory } from './verdicts/run-evidence.ts'
import type { Disruption } from './verdicts/verdict.ts'

interface TimelineParts {
  readonly scenario: Scenario
  readonly tools: RunTools
  readonly client: KafkaClient
  /** The brokers' record of the clients' requests. */
  readonly journal: Journal
  /** Freezes the application's requests at a protocol event, such as just before a commit, so that a fault can begin at that moment. */
  readonly hold: RequestHold
  readonly application: ApplicationControl | undefined
  readonly source: InputSource | undefined
  /** How long the application may take to start. */
  readonly startTimeoutMs: number
  /** Returns the requests that clients have sent so far. */
  history(): RequestHistory
  /** Reports progress to the user. */
  say(line: string): void
}

/** A step of the schedule. It is due when the stoppable clock reaches its `atMs`. */
type Step = PlannedFault | PoisonFeed

/** A fault on the cluster lasts in the background, while the schedule moves on. */
interface BackgroundFault {
  /** On the stoppable clock. */
  readonly plannedEndMs: number
  readonly ended: Promise<void>
}

/** Receives an error that ends the run. */
type Fail = (error: unknown) => void

const holdPollMs = 2
/** In place of the hash of a topic's name. */
const anyTopic = 0
/** The `untilMs` of a disruption that has not ended yet. */
const ongoing = Number.POSITIVE_INFINITY

/** Returns the faults as they are displayed before the run. */
export const planFaults = ({ faults }: Scenario): ScenarioFaultView[] =>
  faults.map(({ atMs, untilMs, fault, application, trigger }) => ({
    fault: { ...fault },
    sentence: withMoment(fault === undefined ? describeApplicationFault(application) : describeFault(fault), trigger?.event),
    fromMs: atMs,
    untilMs,
    state: 'planned',
    hits: null,
  }))

const computeDurationMs = ({ atMs, untilMs }: PlannedFault): number => untilMs - atMs

/**
 * Starts and ends the faults of a scenario, and produces its feeds. Between faults it waits for the application to work, so that a slow
 * application or a busy computer makes a run longer instead of changing its result.
 */
export class ScenarioTimeline {
  /** The faults as they are displayed, in the order of the scenario. Once a fault has begun, its times are real time since the start. */
  readonly faults: ScenarioFaultView[]
  /**
   * Each fault and poison record so far, for the verdict on the run. Their times are epoch milliseconds. If a fault has failed to hit the
   * application, its `miss` says why.
   */
  readonly disruptions: Disruption[] = []
  /** The offsets of the poison records, by partition name. */
  readonly poison = new Map<string, number[]>()
  readonly clock: TimelineClock
  readonly feeder: Feeder
  readonly #parts: TimelineParts
  readonly #waiter: ApplicationWaiter
  readonly #backgroundFaults: BackgroundFault[] = []

  constructor(parts: TimelineParts) {
    this.#parts = parts
    this.faults = planFaults(parts.scenario)
    this.clock = new TimelineClock(parts.tools.signal)
    this.feeder = new Feeder(parts.tools, parts.source, parts.journal, parts.scenario)
    this.#waiter = new ApplicationWaiter({ ...parts, signal: parts.tools.signal })
  }

  /** True while an application that has exited is starting again. That time must not count against it. */
  get isRestarting(): boolean {
    return this.#waiter.isRestarting
  }

  /** Resolves when all faults are undone and all records acknowledged. `fail` gets the first error, and must abort `tools.signal`. */
  async play(fail: Fail): Promise<void> {
    const { scenario, tools } = this.#parts
    // Ordinary feeds keep producing in the background. Faults and poison records are the steps, which are played one after the other.
    const runningFeeds = scenario.feeds.flatMap(it => ('poison' in it ? [] : [this.feeder.run(it, this.clock).catch(fail)]))
    try {
      const steps = [...scenario.faults, ...scenario.feeds.filter(it => 'poison' in it)].toSorted((a, b) => a.atMs - b.atMs)
      for (const step of steps) {
        await this.clock.reach(step.atMs)
        await this.clock.stopDuring(() => this.#playStep(step, fail))
      }
      await this.clock.reach(scenario.lengthMs)
      await this.clock.stopDuring(() => this.#waitForRecovery())
    } catch (error) {
      fail(error)
    }
    // The feeds watch this flag, and finish when it is set.
    this.clock.hasEnded = true
    await Promise.all([...runningFeeds, ...this.#backgroundFaults.map(it => it.ended)])
    // If `fail` was called, here or in the background, it has aborted the signal. This turns that into a rejection.
    tools.signal.throwIfAborted()
  }

  async #playStep(step: Step, fail: Fail): Promise<void> {
    // Faults that were planned apart must not overlap, even if a broker comes back late on a busy computer.
    await Promise.all(this.#backgroundFaults.filter(it => it.plannedEndMs <= step.atMs).map(it => it.ended))
    // A fault that is triggered by the application's very first request cannot wait for earlier work.
    const isOnFirstRequest = 'trigger' in step && step.trigger?.isFirst
    const undisturbedSinceMs = isOnFirstRequest ? 0 : await this.#waitForUndisturbedWork()
    if ('poison' in step) await this.#sendPoison(step, undisturbedSinceMs)
    else await this.#playFault(step, undisturbedSinceMs, fail)
  }

  async #waitForRecovery(): Promise<void> {
    await Promise.all(this.#backgroundFaults.map(it => it.ended))
    // From now on, a feed with a fixed input sends the rest of its records at once.
    this.clock.areFaultsOver = true
    await this.#waitForUndisturbedWork()
  }

  /** Waits until the application has worked in an undisturbed period, and returns the time at which that period began. */
  async #waitForUndisturbedWork(): Promise<number> {
    // While another disruption lasts, there is nothing to wait for: both share the undisturbed period that began at its `sinceMs`.
    const ongoingDisruption = this.disruptions.find(it => it.untilMs === ongoing)
    if (ongoingDisruption !== undefined) return ongoingDisruption.sinceMs
    const lastDisruptionEndMs = Math.max(0, ...this.disruptions.map(it => it.untilMs))
    await this.#waiter.waitForWork(lastDisruptionEndMs)
    return lastDisruptionEndMs
  }

  async #sendPoison(feed: PoisonFeed, undisturbedSinceMs: number): Promise<void> {
    const fromMs = Date.now()
    const offset = await this.feeder.sendPoison(feed)
    const partition = partitionName(feed.topic, 0)
    const sentence = `A poison record is in ${partition} at offset ${offset}.`
    this.poison.set(partition, [...(this.poison.get(partition) ?? []), offset])
    const poison = { topic: feed.topic, offset }
    const times = { sinceMs: undisturbedSinceMs, fromMs, untilMs: Date.now() }
    this.disruptions.push({ sentence, planned: undefined, poison, ...times, miss: undefined })
    this.#parts.say(sentence)
  }

  /** Resolves when the schedule may move on: after the end of a fault on the application, or once a fault on the cluster has begun. */
  async #playFault(planned: PlannedFault, undisturbedSinceMs: number, fail: Fail): Promise<void> {
    const { hold, application } = this.#parts
    try {
      const isTriggered = planned.trigger === undefined || (await this.#waitForTrigger(planned.trigger))
      const disruption = this.#recordBeginning(planned, undisturbedSinceMs)
      // A planned fault has either `application`, such as a kill, or `fault`, which hits the cluster.
      const isApplicationMissing = planned.application !== undefined && application?.isRunning !== true
      if (!isTriggered || isApplicationMissing) this.#recordSkipped(disruption)
      else if (planned.fault === undefined) await this.#playOnApplication(planned.application, planned, disruption)
      else await this.#startOnCluster(planned.fault, planned, disruption, fail)
    } finally {
      // If a trigger has frozen the application's requests and the fault has not released them, they continue now.
      hold.release('proceed')
    }
  }

  /** Waits until the brokers are holding the request that triggers a fault. Returns false if the application does not send one. */
  #waitForTrigger({ event, topic }: Trigger): Promise<boolean> {
    const { hold } = this.#parts
    hold.arm(event, topic === undefined ? anyTopic : nameHash(topic))
    return this.#waiter.waitUntil(() => hold.isHolding, { needsCommit: event.endsWith('commit'), pollMs: holdPollMs })
  }

  /** Plays a fault such as "kill and restart" to its end. */
  async #playOnApplication(fault: ApplicationFault, planned: PlannedFault, disruption: Disruption): Promise<void> {
    const { application, client, hold, history, tools, say } = this.#parts
    const endsAtMs = disruption.fromMs + computeDurationMs(planned)
    this.#showAsActive(planned)
    say(disruption.sentence)
    this.#waiter.allowForStartup()
    try {
      const miss = await playApplicationFault(fault, {
        application: application as ApplicationControl,
        client,
        history,
        wasWorking: !this.#waiter.hasGivenUp,
        release: held => hold.release(held),
        waitForDuration: () => pause(Math.max(0, endsAtMs - Date.now()), undefined, { signal: tools.signal }),
        waitForWork: sinceMs => this.#waiter.waitForWork(sinceMs),
        waitFor: condition => this.#waiter.waitUntil(() => condition(history())),
      })
      this.#recordEnd(disruption, miss)
    } finally {
      this.#showAsEnded(planned)
    }
  }

  /** Resolves as soon as the fault is in effect, and leaves it running in the background. */
  async #startOnCluster(fault: Fault, planned: PlannedFault, disruption: Disruption, fail: Fail): Promise<void> {
    const { scenario, tools, say } = this.#parts
    this.#showAsActive(planned)
    const repeatingFault = new RepeatingFault({
      fault,
      durationMs: computeDurationMs(planned),
      timeoutMs: scenario.timeoutMs,
      tools,
      waiter: this.#waiter,
      onProgress: ({ leftMs, hits }) => this.#updateView(planned, { untilMs: this.clock.elapsedMs + leftMs, hits }),
    })
    await repeatingFault.inject()
    disruption.activeMs = Date.now()
    say(disruption.sentence)
    const ended = this.#finishOnCluster(repeatingFault, planned, disruption).catch(fail)
    this.#backgroundFaults.push({ plannedEndMs: planned.untilMs, ended })
  }

  async #finishOnCluster(repeatingFault: RepeatingFault, planned: PlannedFault, disruption: Disruption): Promise<void> {
    try {
      const hits = await repeatingFault.waitForEnd()
      this.#recordEnd(disruption, hits === 0 ? `This fault never hit: ${disruption.sentence}` : undefined)
    } finally {
      this.#showAsEnded(planned)
    }
  }

  #recordBeginning(planned: PlannedFault, undisturbedSinceMs: number): Disruption {
    const sentence = this.faults[this.#parts.scenario.faults.indexOf(planned)]?.sentence ?? ''
    const times = { sinceMs: undisturbedSinceMs, fromMs: Date.now(), untilMs: ongoing }
    const disruption: Disruption = { sentence, planned, ...times, miss: undefined }
    this.disruptions.push(disruption)
    return disruption
  }

  #recordSkipped(disruption: Disruption): void {
    const reason = this.#parts.application?.isRunning === false ? 'was not running' : 'sent no such request'
    disruption.untilMs = disruption.fromMs
    disruption.miss = `This fault never began, because the application ${reason}: ${disruption.sentence}`
  }

  #recordEnd(disruption: Disruption, miss: string | undefined): void {
    disruption.untilMs = Date.now()
    disruption.miss = miss
    this.#parts.say(`Ended: ${disruption.sentence}`)
  }

  #showAsActive(planned: PlannedFault): void {
    const { elapsedMs } = this.clock
    this.#updateView(planned, { state: 'on', fromMs: elapsedMs, untilMs: elapsedMs + computeDurationMs(planned) })
  }

  #showAsEnded(planned: PlannedFault): void {
    this.#updateView(planned, { state: 'ended', untilMs: this.clock.elapsedMs })
  }

  #updateView(planned: PlannedFault, changes: Partial<ScenarioFaultView>): void {
    const index = this.#parts.scenario.faults.indexOf(planned)
    this.faults[index] = { ...(this.faults[index] as ScenarioFaultView), ...changes }
  }
}
