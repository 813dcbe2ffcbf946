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
  readonly journal: Journal
  readonly hold: RequestHold
  readonly application: ApplicationControl | undefined
  readonly source: InputSource | undefined
  /** How long the application may take to start. */
  readonly startTimeoutMs: number
  history(): RequestHistory
  say(line: string): void
}

const stepMs = 50
const holdPollMs = 2
/** After a fault, a client may wait for a request or session timeout, which is often 30 s. */
const workTimeoutMinMs = 40_000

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
  readonly poison = new Map<string, number[]>()
  readonly clock: TimelineClock
  readonly feeder: Feeder
  readonly #parts: TimelineParts
  /** Once the application has failed to resume its work, the run cannot pass, and waiting again would only cost time. */
  #hasGivenUp = false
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

  /** Resolves when all faults are undone and all records acknowledged. `fail` gets the first error, and must abort the tools. */
  async play(fail: (error: unknown) => void): Promise<void> {
    const { scenario, tools } = this.#parts
    const feeds = scenario.feeds.flatMap(it => ('poison' in it ? [] : [this.feeder.run(it, this.clock).catch(fail)]))
    const active: { readonly untilMs: number; readonly ended: Promise<void> }[] = []
    try {
      const steps = [...scenario.faults, ...scenario.feeds.filter(it => 'poison' in it)].toSorted((a, b) => a.atMs - b.atMs)
      for (const step of steps) {
        await this.clock.reach(step.atMs)
        await this.clock.stopDuring(async () => {
          // On a busy computer, a broker may not be back in time. Faults that were planned apart must not overlap then.
          await Promise.all(active.filter(it => it.untilMs <= step.atMs).map(it => it.ended))
          const sinceMs = 'trigger' in step && step.trigger?.isFirst ? 0 : await this.#waitForQuietWork()
          if ('poison' in step) return await this.#sendPoison(step, sinceMs)
          const { ended } = await this.#begin(step, sinceMs)
          active.push({ untilMs: step.untilMs, ended: ended.catch(fail) })
        })
      }
      await this.clock.reach(scenario.lengthMs)
      await this.clock.stopDuring(async () => {
        await Promise.all(active.map(it => it.ended))
        this.clock.areFaultsOver = true
        await this.#waitForQuietWork()
      })
    } catch (error) {
      fail(error)
    }
    this.clock.hasEnded = true
    await Promise.all([...feeds, ...active.map(it => it.ended)])
    tools.signal.throwIfAborted()
  }

  /** Unless a fault is active, waits for work since the last one. Returns the time from which work counts as before the next fault. */
  async #waitForQuietWork(): Promise<number> {
    const overlapped = this.disruptions.find(it => it.untilMs === Number.POSITIVE_INFINITY)
    if (overlapped !== undefined) return overlapped.sinceMs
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

  async #waitUntil(isDone: () => boolean, needsCommit = false, everyMs = 2 * stepMs): Promise<boolean> {
    const { scenario, application, startTimeoutMs, tools } = this.#parts
    const timeoutMs = Math.max(scenario.timeoutMs, needsCommit ? slowCommitMs : workTimeoutMinMs)
    const untilMs = Date.now() + timeoutMs + (this.#isStarting ? startTimeoutMs : 0)
    while (!isDone()) {
      if (this.#hasGivenUp || application?.isRunning === false || (Date.now() > untilMs && !this.isRestarting)) return false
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

  /** Resolves when a fault on the cluster is in effect, or when a fault on the application is over. */
  async #begin(planned: PlannedFault, sinceMs: number): Promise<{ readonly ended: Promise<void> }> {
    const { scenario, hold, say, application } = this.#parts
    const index = scenario.faults.indexOf(planned)
    const sentence = this.faults[index]?.sentence ?? ''
    const update = (to: Partial<ScenarioFaultView>) =>
      void (this.faults[index] = { ...(this.faults[index] as ScenarioFaultView), ...to })
    try {
      const isTriggered = planned.trigger === undefined || (await this.#holdAt(planned.trigger))
      const fromMs = Date.now()
      const disruption: Disruption = { sentence, planned, sinceMs, fromMs, untilMs: Number.POSITIVE_INFINITY, miss: undefined }
      this.disruptions.push(disruption)
      if (!isTriggered || (planned.application !== undefined && application?.isRunning !== true)) {
        const reason = application?.isRunning === false ? 'was not running' : 'sent no such request'
        Object.assign(disruption, {
          untilMs: fromMs,
          miss: `This fault never began, because the application ${reason}: ${sentence}`,
        })
        return { ended: Promise.resolve() }
      }
      const { elapsedMs } = this.clock
      update({ state: 'on', fromMs: elapsedMs, untilMs: elapsedMs + planned.untilMs - planned.atMs })
      const end = (miss: string | undefined) => {
        Object.assign(disruption, { untilMs: Date.now(), miss })
        say(`Ended: ${sentence}`)
      }
      const finish = (played: Promise<string | undefined>) =>
        played.then(end).finally(() => update({ state: 'ended', untilMs: this.clock.elapsedMs }))
      if (planned.fault === undefined) {
        say(sentence)
        await finish(this.#playOnApplication(planned.application, fromMs + planned.untilMs - planned.atMs))
        return { ended: Promise.resolve() }
      }
      const id = await this.#inject(planned.fault, planned)
      disruption.activeMs = Date.now()
      say(sentence)
      return {
        ended: finish(
          this.#watch(id, planned.fault, planned, update).then(hits =>
            hits === 0 ? `This fault never hit: ${sentence}` : undefined,
          ),
        ),
      }
    } finally {
      hold.release('proceed')
    }
  }

  #holdAt({ event, topic }: Trigger): Promise<boolean> {
    const { hold } = this.#parts
    hold.arm(event, topic === undefined ? 0 : nameHash(topic))
    return this.#waitUntil(() => hold.isHolding, event.endsWith('commit'), holdPollMs)
  }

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

  async #inject(fault: Fault, { atMs, untilMs }: PlannedFault): Promise<number> {
    this.#parts.tools.signal.throwIfAborted()
    return (await this.#parts.tools.brokers.faults.add({ ...fault, for: `${untilMs - atMs}ms` })).id
  }

  /** Waits for the end of a fault, and returns its hits. One that expires without a hit is repeated until the scenario's timeout. */
  async #watch(firstId: number, fault: Fault, planned: PlannedFault, update: (to: Partial<ScenarioFaultView>) => void) {
    const { tools, scenario, application } = this.#parts
    const { faults } = tools.brokers
    const fromMs = Date.now()
    const isOverdue = () => {
      const overtimeMs = Date.now() - fromMs - (planned.untilMs - planned.atMs)
      // An application that is still recovering from an earlier fault sends nothing that this one could hit.
      return overtimeMs > scenario.timeoutMs && (overtimeMs > workTimeoutMinMs || this.#hasWorked(fromMs))
    }
    let id = firstId
    const status = () => faults.list().find(it => it.id === id)
    try {
      for (; ; id = await this.#inject(fault, planned)) {
        for (let now = status(); now?.ended === null; now = status()) {
          update({ untilMs: this.clock.elapsedMs + now.leftMs, hits: now.hits })
          await pause(stepMs, undefined, { signal: tools.signal })
          if (id !== firstId && isOverdue() && status()?.hits === 0) return 0
        }
        const { ended, hits = null, sentence } = status() ?? {}
        if (ended?.by === 'removal') throw new Error(`somebody ended a fault early: ${sentence}`)
        // A fault whose count is used up may still be delaying a response, which removing it would release.
        if (ended?.by === 'time') await faults.remove(id)
        if (hits !== 0 || this.#hasGivenUp || application?.isRunning === false || isOverdue()) return hits
      }
    } finally {
      if (status()?.ended === null) await faults.remove(id)
      update({ hits: status()?.hits ?? null })
    }
  }
}
