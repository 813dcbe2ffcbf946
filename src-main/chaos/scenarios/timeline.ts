// Plays a chaos scenario against the user's application. A scenario schedules faults, which hit the cluster or the application, and
// feeds, which produce input records. A "poison" feed is one record that the application cannot parse.
// "Work" is what the scenario's expectations need to see the application do, such as consuming or committing records. A fault tests
// something only if there is work before and after it. Each fault or poison record is recorded as a `Disruption`, which is judged later.
import { setTimeout as pause } from 'node:timers/promises'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { partitionName } from '../../../broker-core/kafka/model/ids.ts'
import { describeFault } from '../../../broker-core/traffic/faults/describe-fault.ts'
import type { Fault } from '../../../broker-core/traffic/faults/fault.ts'
import { type Journal, nameHash } from '../../../broker-core/traffic/journal/journal.ts'
import type { RequestHold } from '../../../broker-core/traffic/journal/request-hold.ts'
import type { ScenarioFaultView } from '../../contract/views/scenarios.ts'
import type { RunTools } from '../../local-cluster/run-tools.ts'
import { type ApplicationControl, describeApplicationFault, playApplicationFault, withMoment } from './application-faults.ts'
import { Feeder, type InputSource } from './feed.ts'
import type { ApplicationFault, PlannedFault, PoisonFeed, Scenario, Trigger } from './scenario.ts'
import { TimelineClock } from './timeline-clock.ts'
import type { RequestHistory } from './verdicts/run-evidence.ts'
import { slowCommitMs } from './verdicts/judge-recovery.ts'
import type { Disruption } from './verdicts/verdict.ts'
import { findWork } from './verdicts/work.ts'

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

const faultPollMs = 50
const holdPollMs = 2
const workPollMs = 100
/** In place of the hash of a topic's name. */
const anyTopic = 0
/** After a fault, a client may wait for a request or session timeout, which is often 30 s. */
const workTimeoutMinMs = 40_000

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

/**
 * Starts and ends the faults of a scenario, and produces its feeds. Between faults it waits for the application to work, so that a slow
 * application or a busy computer makes a run longer instead of changing its result.
 */
export class ScenarioTimeline {
  readonly faults: ScenarioFaultView[]
  readonly disruptions: Disruption[] = []
  /** The offsets of the poison records, by partition name. */
  readonly poison = new Map<string, number[]>()
  readonly clock: TimelineClock
  readonly feeder: Feeder
  readonly #parts: TimelineParts
  /** Once the application has failed to resume its work, the run cannot pass, and waiting again would only cost time. */
  #hasGivenUp = false
  /** True from a fault on the application until the end of the next wait for work. Waits then also allow for its startup time. */
  #isStarting = false

  constructor(parts: TimelineParts) {
    this.#parts = parts
    this.faults = planFaults(parts.scenario)
    this.clock = new TimelineClock(parts.tools.signal)
    this.feeder = new Feeder(parts.tools, parts.source, parts.journal, parts.scenario)
  }

  /** True while an application that has exited is starting again. That time must not count against it. */
  get isRestarting(): boolean {
    const { application, startTimeoutMs } = this.#parts
    if (application?.exitedAtMs === undefined || !application.isRunning) return false
    return Date.now() < application.exitedAtMs + startTimeoutMs + workTimeoutMinMs && !this.#hasWorked(application.exitedAtMs)
  }

  /** Resolves when all faults are undone and all records acknowledged. `fail` gets the first error, and must abort `tools.signal`. */
  async play(fail: (error: unknown) => void): Promise<void> {
    const { scenario, tools } = this.#parts
    const runningFeeds = scenario.feeds.flatMap(it => ('poison' in it ? [] : [this.feeder.run(it, this.clock).catch(fail)]))
    const startedFaults: { readonly untilMs: number; readonly ended: Promise<void> }[] = []
    try {
      const steps = [...scenario.faults, ...scenario.feeds.filter(it => 'poison' in it)].toSorted((a, b) => a.atMs - b.atMs)
      for (const step of steps) {
        await this.clock.reach(step.atMs)
        await this.clock.stopDuring(async () => {
          // On a busy computer, a broker may not be back in time. Faults that were planned apart must not overlap then.
          await Promise.all(startedFaults.filter(it => it.untilMs <= step.atMs).map(it => it.ended))
          // A fault that is triggered by the application's very first request cannot wait for earlier work.
          const isOnFirstRequest = 'trigger' in step && step.trigger?.isFirst
          const sinceMs = isOnFirstRequest ? 0 : await this.#waitForUndisturbedWork()
          if ('poison' in step) return await this.#sendPoison(step, sinceMs)
          const { ended } = await this.#beginFault(step, sinceMs)
          startedFaults.push({ untilMs: step.untilMs, ended: ended.catch(fail) })
        })
      }
      await this.clock.reach(scenario.lengthMs)
      await this.clock.stopDuring(async () => {
        await Promise.all(startedFaults.map(it => it.ended))
        this.clock.areFaultsOver = true
        await this.#waitForUndisturbedWork()
      })
    } catch (error) {
      fail(error)
    }
    this.clock.hasEnded = true
    await Promise.all([...runningFeeds, ...startedFaults.map(it => it.ended)])
    tools.signal.throwIfAborted()
  }

  /**
   * Waits until the application has worked after the last disruption, and returns the time at which that one ended. If a disruption is
   * still ongoing, returns its `sinceMs` without waiting, because overlapping faults share the undisturbed period before them.
   */
  async #waitForUndisturbedWork(): Promise<number> {
    const ongoingDisruption = this.disruptions.find(it => it.untilMs === Number.POSITIVE_INFINITY)
    if (ongoingDisruption !== undefined) return ongoingDisruption.sinceMs
    const sinceMs = Math.max(0, ...this.disruptions.map(it => it.untilMs))
    await this.#waitForWork(sinceMs)
    return sinceMs
  }

  #hasWorked(sinceMs: number): boolean {
    const history = this.#parts.history()
    return this.#parts.scenario.expectations.every(it => findWork(it, history).count(sinceMs) > 0)
  }

  async #waitForWork(sinceMs: number): Promise<boolean> {
    const needsCommit = this.#parts.scenario.expectations.some(it => it.kind === 'committed-early')
    const isDone = await this.#waitUntil(() => this.#hasWorked(sinceMs), needsCommit)
    this.#hasGivenUp ||= !isDone
    this.#isStarting = false
    return isDone
  }

  /**
   * Polls until `isDone`. Returns false after a timeout, if the application is not running, or if the run has given up. `needsCommit`
   * extends the timeout, because commits can be far apart.
   */
  async #waitUntil(isDone: () => boolean, needsCommit = false, everyMs = workPollMs): Promise<boolean> {
    const { scenario, application, startTimeoutMs, tools } = this.#parts
    const timeoutMs = Math.max(scenario.timeoutMs, needsCommit ? slowCommitMs : workTimeoutMinMs)
    const untilMs = Date.now() + timeoutMs + (this.#isStarting ? startTimeoutMs : 0)
    while (!isDone()) {
      if (this.#hasGivenUp || application?.isRunning === false) return false
      if (Date.now() > untilMs && !this.isRestarting) return false
      await pause(everyMs, undefined, { signal: tools.signal })
    }
    return true
  }

  async #sendPoison(feed: PoisonFeed, sinceMs: number): Promise<void> {
    const fromMs = Date.now()
    const offset = await this.feeder.sendPoison(feed)
    const partition = partitionName(feed.topic, 0)
    const sentence = `A poison record is in ${partition} at offset ${offset}.`
    this.poison.set(partition, [...(this.poison.get(partition) ?? []), offset])
    const poison = { topic: feed.topic, offset }
    this.disruptions.push({ sentence, planned: undefined, poison, sinceMs, fromMs, untilMs: Date.now(), miss: undefined })
    this.#parts.say(sentence)
  }

  /**
   * Resolves when a fault on the cluster is in effect, or when a fault on the application is over. `ended` resolves when the fault is over.
   * A disruption's `miss` says why the fault did not hit the application.
   */
  async #beginFault(planned: PlannedFault, sinceMs: number): Promise<{ readonly ended: Promise<void> }> {
    const { scenario, hold, say, application } = this.#parts
    const index = scenario.faults.indexOf(planned)
    const sentence = this.faults[index]?.sentence ?? ''
    const updateView = (to: Partial<ScenarioFaultView>) =>
      void (this.faults[index] = { ...(this.faults[index] as ScenarioFaultView), ...to })
    try {
      const isTriggered = planned.trigger === undefined || (await this.#waitForTrigger(planned.trigger))
      const fromMs = Date.now()
      const disruption: Disruption = { sentence, planned, sinceMs, fromMs, untilMs: Number.POSITIVE_INFINITY, miss: undefined }
      this.disruptions.push(disruption)
      const hasNoApplicationToHit = planned.application !== undefined && application?.isRunning !== true
      if (!isTriggered || hasNoApplicationToHit) {
        const reason = application?.isRunning === false ? 'was not running' : 'sent no such request'
        Object.assign(disruption, {
          untilMs: fromMs,
          miss: `This fault never began, because the application ${reason}: ${sentence}`,
        })
        return { ended: Promise.resolve() }
      }
      const { elapsedMs } = this.clock
      updateView({ state: 'on', fromMs: elapsedMs, untilMs: elapsedMs + planned.untilMs - planned.atMs })
      const recordEnd = (miss: string | undefined) => {
        Object.assign(disruption, { untilMs: Date.now(), miss })
        say(`Ended: ${sentence}`)
      }
      const endAfter = (missOnceOver: Promise<string | undefined>) =>
        missOnceOver.then(recordEnd).finally(() => updateView({ state: 'ended', untilMs: this.clock.elapsedMs }))
      if (planned.fault === undefined) {
        say(sentence)
        await endAfter(this.#playOnApplication(planned.application, fromMs + planned.untilMs - planned.atMs))
        return { ended: Promise.resolve() }
      }
      const id = await this.#inject(planned.fault, planned)
      disruption.activeMs = Date.now()
      say(sentence)
      const describeMiss = (hits: number | null) => (hits === 0 ? `This fault never hit: ${sentence}` : undefined)
      return { ended: endAfter(this.#waitForFaultEnd(id, planned.fault, planned, updateView).then(describeMiss)) }
    } finally {
      hold.release('proceed')
    }
  }

  /** Waits until the brokers are holding the request that triggers a fault. Returns false if the application does not send one. */
  #waitForTrigger({ event, topic }: Trigger): Promise<boolean> {
    const { hold } = this.#parts
    hold.arm(event, topic === undefined ? anyTopic : nameHash(topic))
    return this.#waitUntil(() => hold.isHolding, event.endsWith('commit'), holdPollMs)
  }

  /** Resolves when the fault is over. If it missed the application, the result says why. */
  #playOnApplication(fault: ApplicationFault, untilMs: number): Promise<string | undefined> {
    const { application, client, hold, history, tools } = this.#parts
    this.#isStarting = true
    return playApplicationFault(fault, {
      application: application as ApplicationControl,
      client,
      history,
      wasWorking: !this.#hasGivenUp,
      release: held => hold.release(held),
      waitForDuration: () => pause(Math.max(0, untilMs - Date.now()), undefined, { signal: tools.signal }),
      waitForWork: sinceMs => this.#waitForWork(sinceMs),
      waitFor: condition => this.#waitUntil(() => condition(history())),
    })
  }

  /** Starts a fault on the brokers, and returns its id. */
  async #inject(fault: Fault, { atMs, untilMs }: PlannedFault): Promise<number> {
    this.#parts.tools.signal.throwIfAborted()
    return (await this.#parts.tools.brokers.faults.add({ ...fault, for: `${untilMs - atMs}ms` })).id
  }

  /**
   * Waits for the end of a fault on the cluster, and returns how many requests it has hit, or null if it does not count them.
   * A fault that expires without a hit is injected again, until it is overdue.
   */
  async #waitForFaultEnd(
    firstId: number,
    fault: Fault,
    planned: PlannedFault,
    updateView: (to: Partial<ScenarioFaultView>) => void,
  ) {
    const { tools, scenario, application } = this.#parts
    const { faults } = tools.brokers
    const fromMs = Date.now()
    const isOverdue = () => {
      const overtimeMs = Date.now() - fromMs - (planned.untilMs - planned.atMs)
      // An application that has not resumed its work gets more time, because it has sent nothing that this fault could hit.
      return overtimeMs > scenario.timeoutMs && (overtimeMs > workTimeoutMinMs || this.#hasWorked(fromMs))
    }
    let id = firstId
    const findStatus = () => faults.list().find(it => it.id === id)
    try {
      for (;;) {
        // `ended` is null while the fault is active.
        for (let status = findStatus(); status?.ended === null; status = findStatus()) {
          updateView({ untilMs: this.clock.elapsedMs + status.leftMs, hits: status.hits })
          await pause(faultPollMs, undefined, { signal: tools.signal })
          const isRepetition = id !== firstId
          if (isRepetition && isOverdue() && findStatus()?.hits === 0) return 0
        }
        const { ended, hits = null, sentence } = findStatus() ?? {}
        if (ended?.by === 'removal') throw new Error(`somebody ended a fault early: ${sentence}`)
        // Only an expired fault is removed. One that has reached its request limit may still be delaying a response,
        // which removing it would release.
        if (ended?.by === 'time') await faults.remove(id)
        if (hits !== 0 || this.#hasGivenUp || application?.isRunning === false || isOverdue()) return hits
        id = await this.#inject(fault, planned)
      }
    } finally {
      if (findStatus()?.ended === null) await faults.remove(id)
      updateView({ hits: findStatus()?.hits ?? null })
    }
  }
}
