// Runs one failure scenario. It creates the topics, and then plays the timeline, which produces the input and injects the faults.
// Meanwhile, the brokers record the clients' requests in a journal in shared memory. Finally, each expectation is judged by that journal
// and by the records in the logs, which together are the *evidence*. Its *verdict* is passed, failed, inconclusive or still waiting.
// A *feed* is a stream of input records that the scenario produces. A *link* names the field of an output that identifies its input.
import { setTimeout as pause } from 'node:timers/promises'
import { createTopics } from '../../../broker-core/client/admin/topics.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { partitionName, type TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { Journal, journalBytes } from '../../../broker-core/traffic/journal/journal.ts'
import { RequestHold } from '../../../broker-core/traffic/journal/request-hold.ts'
import { messageOf } from '../../base/process/process-end.ts'
import { waitFor } from '../../base/scheduling/wait-for.ts'
import type { HttpAddress } from '../../connections/http/http-address.ts'
import { formatPath } from '../../shared/fields/field-path.ts'
import { formatCount, plural } from '../../shared/text/numbers.ts'
import type { ScenarioRunView } from '../../contract/views/scenarios.ts'
import { type RunTools, type OpenTools, openRunTools } from '../../local-cluster/run-tools.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { localSaslCredentials } from '../../local-cluster/security/secured-properties.ts'
import { type ApplicationControl, expireSessions } from './application-faults.ts'
import { collectOutputs, type ObservedResult, trackChanges } from './baseline/run-result.ts'
import type { InputSource } from './feed.ts'
import { Measures } from './measures.ts'
import { readAllEndOffsets, listUserPartitions, readLogs } from './read-logs.ts'
import { createScenarioFieldReader, type ScenarioFieldReader } from './record-fields.ts'
import { withOutcome } from './report.ts'
import {
  type Expectation,
  listExpectedGroups,
  recordsMax,
  type Scenario,
  type ScenarioTopic,
  describeExpectation,
} from './scenario.ts'
import { planFaults, ScenarioTimeline } from './timeline.ts'
import { type RequestHistory, partitionKey, readRequestHistory, type TopicLog, type Offsets } from './verdicts/run-evidence.ts'
import { applyTimeout, judge } from './verdicts/judge.ts'
import { loadSampleEveryMs, OverloadDetector, sampleLoad } from './verdicts/overload.ts'
import { type Evidence, inconclusive, type ScenarioVerdict, waiting, hasFailed } from './verdicts/verdict.ts'

export interface RunOptions {
  readonly name: string | null
  readonly scenario: Scenario
  readonly brokers: ClusterHost
  /** For decoding the fields that link outputs to inputs. */
  readonly registry?: HttpAddress | undefined
  /** Required for faults on the application. */
  readonly application?: ApplicationControl | undefined
  /** How long the application may take to restart. */
  readonly startTimeoutMs?: number
  /** Why the faults may have less effect than intended. If set, no expectation passes. */
  readonly doubt?: string | undefined
  /** Called when the topics exist. The timeline begins when it resolves. */
  readonly prepared?: (tools: RunTools, client: KafkaClient) => Promise<void>
  /** Reads the result of an application that stores it outside Kafka. Without this, its output topics are its result. */
  readonly readResult?: ((signal: AbortSignal) => Promise<Omit<ObservedResult, 'changedMs'>>) | undefined
  /** Loads the user's own input records, which replace the generated ones. Called after `prepared`. */
  readonly loadSource?: (() => Promise<InputSource>) | undefined
  /** Receives a log line for each event. */
  readonly say?: (line: string) => void
}

const judgeEveryMs = 700
/** The journal has entries for fetches and commits too, so it needs more than one per record. */
const journalEntriesMax = 2 * recordsMax

/** One run of a scenario on running brokers. It leaves only its topics and records behind. */
export class ScenarioRun {
  /** Never rejects. */
  readonly ended: Promise<void>
  /** Notes for the report, in addition to the verdicts. */
  readonly notes: string[] = []
  /** Watches the computer's load, so that a timeout on an overloaded computer is not blamed on the application. */
  readonly overload = new OverloadDetector()
  /** What the latest verdicts are based on. */
  evidence: Evidence | undefined
  /** Why the run did not finish. */
  failure: string | undefined
  readonly #options: RunOptions
  readonly #abort = new AbortController()
  readonly #tools: OpenTools
  readonly #client: KafkaClient
  readonly #journalMemory = new SharedArrayBuffer(journalBytes(journalEntriesMax))
  readonly #journal = new Journal(this.#journalMemory)
  #phase: ScenarioRunView['phase'] = 'preparing'
  #timeline: ScenarioTimeline | undefined
  /** Samples the throughput and the lag of the groups during the run. */
  #measures: Measures | undefined
  #verdicts: readonly ScenarioVerdict[] | undefined
  #tookMs: number | undefined

  constructor(options: RunOptions) {
    this.#options = options
    this.#tools = openRunTools(options.brokers, this.#abort.signal)
    this.#client = createExemptClient(this.#tools)
    const loadTimer = setInterval(() => this.overload.add(sampleLoad()), loadSampleEveryMs)
    this.#tools.atEnd(async () => clearInterval(loadTimer))
    this.ended = this.#run()
      .catch((error: unknown) => this.stop(messageOf(error)))
      .then(() => this.#end())
  }

  /** `reason` completes "It did not finish: ". Only the first call counts. */
  stop(reason: string): void {
    if (this.#abort.signal.aborted) return
    this.failure = reason.replace(/\.$/, '')
    this.#abort.abort()
  }

  /** Spares a restarted application the wait for its predecessor's session timeout. If this fails, that timeout still applies. */
  expireSessions(): void {
    expireSessions(this.#client).catch(() => undefined)
  }

  view(): ScenarioRunView {
    const { name, scenario } = this.#options
    const clock = this.#timeline?.clock
    const elapsedMs = this.#tookMs ?? clock?.elapsedMs ?? 0
    // The timeline's position stands still while it waits, for example for the request that triggers a fault. So it lags behind the
    // elapsed time, and the faults that have not begun will come later by that difference.
    const timelineDelayMs = clock === undefined || this.#phase !== 'running' ? 0 : elapsedMs - clock.positionMs
    const faults = (this.#timeline?.faults ?? planFaults(scenario)).map(fault =>
      fault.state === 'planned'
        ? { ...fault, fromMs: fault.fromMs + timelineDelayMs, untilMs: fault.untilMs + timelineDelayMs }
        : fault,
    )
    const expectations = scenario.expectations.map((expectation, index) => {
      const latestVerdict = this.#verdicts?.[index] ?? this.#describeProgress(expectation)
      // After an overload, `review` turns a failure that may be a timeout into an inconclusive verdict. `pendingCount` is internal.
      const { pendingCount: _, ...verdict } = this.overload.review(latestVerdict)
      return { title: describeExpectation(expectation), ...verdict }
    })
    const run = {
      name,
      title: scenario.title,
      phase: this.#phase,
      startedAtMs: clock?.startMs ?? null,
      elapsedMs,
      lengthMs: Math.max(scenario.lengthMs + timelineDelayMs, elapsedMs, ...faults.map(it => it.untilMs)),
      faults,
      samples: this.#measures?.samples ?? [],
      expectations,
      // `careful` is the released name of the text that says what a correct application does.
      careful: scenario.correct,
    }
    return withOutcome(run, this.failure, clock?.isWaiting)
  }

  #describeProgress(expectation: Expectation): ScenarioVerdict {
    if (this.#phase === 'preparing') return waiting('The timeline has not begun.')
    if (expectation.kind !== 'group')
      return waiting(`${plural(this.#journal.produced, 'record')} acknowledged so far, in all topics.`)
    const lastLag = this.#measures?.lags.get(expectation.group)?.at(-1)
    const progress = lastLag === undefined ? 'committed no offset yet' : `a lag of ${plural(lastLag.lag, 'record')}`
    return waiting(`${expectation.group} has ${progress}.`)
  }

  async #run(): Promise<void> {
    const { scenario, brokers, application, prepared, loadSource, startTimeoutMs = 0, say = () => undefined } = this.#options
    const tools = this.#tools
    const client = this.#client
    const existingTopics = await createMissingTopics(client, scenario.topics)
    if (existingTopics.length > 0)
      this.notes.push(`These topics already existed, and kept their settings: ${existingTopics.join(', ')}.`)
    await waitUntilInSync(tools, client, scenario.topics)
    const startOffsets = await readAllEndOffsets(client)
    const readJournal = this.#createJournalReader(await listUserPartitions(client), startOffsets)
    await brokers.faults.keepJournal(this.#journalMemory)
    await prepared?.(tools, client)
    const source = await loadSource?.()
    // Lets the brokers freeze the application's requests at an exact moment, so that a fault can kill it just before a commit, for example.
    const requestHold = new RequestHold(this.#journalMemory)
    const journal = this.#journal
    const timeline = new ScenarioTimeline({
      scenario,
      tools,
      client,
      journal,
      hold: requestHold,
      application,
      source,
      startTimeoutMs,
      history: readJournal,
      say,
    })
    this.#timeline = timeline
    this.#phase = 'running'
    const groups = listExpectedGroups(scenario)
    this.#measures = new Measures({ tools, client, journal, starts: startOffsets, groups }, timeline.clock.startMs)
    await timeline.play(error => this.stop(messageOf(error)))
    if (timeline.feeder.ranOut) this.notes.push('The input records ran out before the timeline ended. Supply more of them.')
    this.#phase = 'judging'
    say('The timeline has ended. Comparing the logs with what was sent.')
    await waitUntilInSync(tools, client, scenario.topics)
    await this.#judge(client, timeline, startOffsets, readJournal)
  }

  #createJournalReader(partitions: readonly TopicPartition[], startOffsets: Offsets): () => RequestHistory {
    const startOffsetsByKey = new Map(
      partitions.map(it => [partitionKey(it), startOffsets.get(partitionName(it.topic, it.partition)) ?? 0]),
    )
    return () => {
      if (this.#journal.hasOverflowed)
        throw new Error(`more than ${formatCount(recordsMax)} records were sent, which is more than a scenario can compare`)
      return readRequestHistory(this.#journal.entries(), startOffsetsByKey)
    }
  }

  /** Returns the decoder for the fields of a topic's records, or undefined if the verdicts don't need them. */
  #createFieldReaders(): (topic: string) => ScenarioFieldReader | undefined {
    const readersByTopic = new Map<string, ScenarioFieldReader>()
    return topic => {
      if (!needsDecoding(topic, this.#options)) return undefined
      if (!readersByTopic.has(topic)) readersByTopic.set(topic, createScenarioFieldReader(topic, this.#options.registry))
      return readersByTopic.get(topic)
    }
  }

  /** Returns the application's result so far, or undefined unless the scenario compares one. */
  async #observeResult(logs: readonly TopicLog[]): Promise<ObservedResult | undefined> {
    const { scenario, readResult } = this.#options
    const expectation = scenario.expectations.find(it => it.kind === 'baseline' || it.kind === 'result')
    if (expectation === undefined) return undefined
    const isInputTopic = (topic: string) => scenario.feeds.some(it => it.topic === topic)
    // Unless the expectation lists its topics, every topic that is not an input is an output.
    const outputs = logs.filter(({ topic }) => expectation.topics?.includes(topic) ?? !isInputTopic(topic))
    const linkedField = scenario.link && formatPath(scenario.link.output)
    const currentResult = (await readResult?.(this.#abort.signal)) ?? { parts: collectOutputs(outputs, linkedField) }
    // Adds the time at which the result last differed from the previous one.
    return trackChanges(this.evidence?.result, currentResult, Date.now())
  }

  /** Evaluates the expectations repeatedly, as long as waiting may change a verdict. */
  async #judge(
    client: KafkaClient,
    timeline: ScenarioTimeline,
    startOffsets: Offsets,
    readJournal: () => RequestHistory,
  ): Promise<void> {
    const { scenario, doubt } = this.#options
    const { expectations, timeoutMs } = scenario
    const findFieldReader = this.#createFieldReaders()
    const readAllLogs = () => readLogs({ client, signal: this.#abort.signal }, startOffsets, findFieldReader)
    const timelineEvidence: TimelineEvidence = {
      endMs: Date.now(),
      endOffsets: await readAllEndOffsets(client),
      startMs: timeline.clock.startMs,
      disruptions: timeline.disruptions,
    }
    const progress = new ProgressTracker(timelineEvidence.endMs)
    for (;;) {
      const evidence = await this.#collectEvidence(timelineEvidence, readJournal, readAllLogs)
      this.evidence = evidence
      // The topics are not read at the same instant, so the evidence may have an output whose input came too late to be read.
      // The inputs are therefore taken from a second read.
      const inputLogs = expectations.some(comparesInputWithOutput) ? await readAllLogs() : evidence.logs
      const verdicts = expectations.map(it => judge(it, evidence, { ...scenario, logs: inputLogs, poison: timeline.poison }))
      progress.update(verdicts, evidence, timeline.isRestarting)
      // A verdict that more records could still change keeps waiting, until there has been no progress for `timeoutMs`.
      const wait = { waitedMs: evidence.nowMs - evidence.endMs, idleMs: evidence.nowMs - progress.lastProgressMs, timeoutMs }
      this.#verdicts = verdicts.map(it => applyDoubt(applyTimeout(it, wait), doubt))
      if (this.#verdicts.every(it => it.state !== 'waiting')) return
      await pause(judgeEveryMs, undefined, { signal: this.#abort.signal })
    }
  }

  /** The journal is read before the logs, so that the logs contain every record that it shows as acknowledged. */
  async #collectEvidence(
    timelineEvidence: TimelineEvidence,
    readJournal: () => RequestHistory,
    readAllLogs: () => Promise<TopicLog[]>,
  ): Promise<Evidence> {
    const evidence = {
      ...timelineEvidence,
      nowMs: Date.now(),
      isApplicationGone: this.#options.application?.isRunning === false,
      lags: this.#measures?.lags ?? new Map(),
      history: readJournal(),
      // The journal's entries have only hashes of names, such as those of topics and groups.
      names: this.#journal.names(),
      logs: await readAllLogs(),
    }
    return { ...evidence, result: await this.#observeResult(evidence.logs) }
  }

  async #end(): Promise<void> {
    this.#tookMs = this.#timeline?.clock.elapsedMs ?? 0
    this.#abort.abort()
    const noJournal = undefined
    await Promise.all([this.#tools.close(), this.#options.brokers.faults.keepJournal(noJournal)])
    const hasFinished = this.failure === undefined
    this.#verdicts = this.#options.scenario.expectations.map((_, index) => {
      const verdict = this.#verdicts?.[index]
      // A failed expectation remains valid even if the run did not finish.
      const isValid = verdict !== undefined && (hasFailed(verdict) || hasFinished)
      return isValid ? verdict : inconclusive('The run did not finish.')
    })
    this.#phase = 'ended'
  }
}

/** The evidence that is fixed once the timeline has ended. */
type TimelineEvidence = Pick<Evidence, 'startMs' | 'endMs' | 'endOffsets' | 'disruptions'>

/** Notes when the application last made progress after the end of the timeline. The scenario's timeout counts from then. */
class ProgressTracker {
  lastProgressMs: number
  #lowestPendingCount = Number.POSITIVE_INFINITY

  constructor(timelineEndMs: number) {
    this.lastProgressMs = timelineEndMs
  }

  /** Progress means that fewer records are pending than ever, that the application is restarting, or that its result has changed. */
  update(verdicts: readonly ScenarioVerdict[], { nowMs, result }: Evidence, isRestarting: boolean): void {
    const pendingCount = verdicts.reduce((sum, it) => sum + (it.pendingCount ?? 0), 0)
    const isProgressing = pendingCount < this.#lowestPendingCount || isRestarting
    this.lastProgressMs = Math.max(isProgressing ? nowMs : this.lastProgressMs, result?.changedMs ?? 0)
    this.#lowestPendingCount = Math.min(this.#lowestPendingCount, pendingCount)
  }
}

/** True for an expectation about the records that flow `from` an input topic `to` an output topic. */
const comparesInputWithOutput = (expectation: Expectation) => 'from' in expectation

/** A pass (`met`) proves nothing if the faults may have had too little effect. */
const applyDoubt = (verdict: ScenarioVerdict, doubt: string | undefined): ScenarioVerdict =>
  verdict.state === 'met' && doubt !== undefined ? { ...verdict, ...inconclusive(doubt) } : verdict

/** Whether the verdicts need the decoded fields of this topic's records, to compare content or to pair outputs with inputs. */
function needsDecoding(topic: string, options: RunOptions): boolean {
  const { inputSize, link, expectations } = options.scenario
  // A run with a fixed number of input records is compared with other runs, by the content of all its outputs.
  if (inputSize !== undefined) return true
  const arePairedByKey = link === undefined && canMatchByKey(options)
  if (arePairedByKey) return false
  return expectations.some(it => 'from' in it && (it.from === topic || it.to === topic))
}

/** Whether the keys alone show which output record belongs to which input record. */
function canMatchByKey({ scenario: { format, feeds }, loadSource }: RunOptions): boolean {
  // The user's own records may have any keys.
  if (loadSource !== undefined) return false
  // Version 1 of the file format compares only how many records each key has. That works even if keys repeat.
  if (format === 1) return true
  // A feed gives each record its own key, unless it limits the number of `keys`. A `poison` feed, of malformed input, doesn't matter.
  return feeds.length > 0 && feeds.every(it => 'poison' in it || it.keys === undefined)
}

/** Creates a client whose client id is exempt from faults. */
function createExemptClient({ brokers, bootstrap, atEnd }: RunTools): KafkaClient {
  const sasl = localSaslCredentials(brokers.shape.security)
  const options = { bootstrap, clientId: 'brokerbench', requestTimeoutMs: 5_000, ...(sasl && { sasl }) }
  const client = createClient(options, nodeEnv({ logger: { write: () => undefined } }))
  atEnd(() => client.close())
  return client
}

/** Returns the names of the topics that already exist. */
async function createMissingTopics(client: KafkaClient, topics: readonly ScenarioTopic[]): Promise<string[]> {
  const topicSpecs = topics.map(({ name, partitions, replicas, configs }) =>
    typeof replicas === 'number'
      ? { name, configs, partitions, replicationFactor: replicas }
      : { name, configs, assignments: Array.from({ length: partitions }, () => replicas) },
  )
  const failedTopics = topicSpecs.length === 0 ? [] : (await createTopics(client, topicSpecs)).filter(it => it.error !== 'NONE')
  const unexpectedFailure = failedTopics.find(it => it.error !== 'TOPIC_ALREADY_EXISTS')
  if (unexpectedFailure !== undefined)
    throw new Error(`${unexpectedFailure.name} could not be created: ${unexpectedFailure.message ?? unexpectedFailure.error}`)
  return failedTopics.map(it => it.name)
}

/** A log that is compared before its replicas are in sync may still be truncated. */
function waitUntilInSync(tools: RunTools, client: KafkaClient, topics: readonly ScenarioTopic[]): Promise<true> {
  return waitFor(tools, 'a cluster with all replicas in sync', async () => {
    const partitions = await listUserPartitions(client).catch(() => undefined)
    const doAllTopicsExist = topics.every(({ name }) => partitions?.some(it => it.topic === name))
    const areInSync = partitions?.every(it => it.leaderId >= 0 && it.isr.length === it.replicas.length)
    return doAllTopicsExist && areInSync ? true : undefined
  })
}
