// Looks for the poison pill that has made a consumer of the local cluster fail. A `Stop` is an offset at which a consumer is stuck, keeps
// retrying, or has disconnected. The inspector reads the records around each stop, and looks for an `OddRecord`: one whose format differs
// from that of its neighbours, or contradicts its schema.
// Example: a group keeps retrying offset 42, which is plain text among Avro records. After `inspect`, `at` returns that record.
import { setNewest } from '../../../broker-core/kafka/base/newest-entries.ts'
import { once } from '../../base/once.ts'
import { resultWithin, type Time } from '../../base/scheduling/time.ts'
import type { HttpAddress } from '../../connections/http/http-address.ts'
import type { PartitionPosition } from '../../contract/views/findings.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { findMissedSchema } from '../clients/registry-checks.ts'
import { findOddRecord, type OddRecord, type OddRecords, type Stop } from '../records/odd-records.ts'
import type { openFormatReader } from '../records/record-formats.ts'

export interface RecordSources {
  /** Reads committed records from a position on, or from the start of the partition if that is later. */
  read(from: PartitionPosition, recordsMax: number): Promise<readonly LogRecord[]>
  /** The address of the schema registry, if there is one. */
  registry(): HttpAddress | null
}

interface Inspection {
  readonly startedMs: number
  done: Promise<unknown>
  /** Holds the previous inspection's result until this one is `done`. */
  result: InspectionResult | undefined
}

interface InspectionResult {
  readonly oddRecord: OddRecord | undefined
  readonly firstRecordOffset: number | undefined
}

/** Loads the registry's `subjects`, and returns them with `readFormats`, which determines the format of each record's key and value. */
type OpenReader = () => ReturnType<typeof openFormatReader>

/** How many records are read on each side of a stop. */
const recordsBefore = 10
const recordsAfter = 200
/** One call of `inspect` reads the records of at most this many stops. Callers list the most important ones first. */
const stopsPerCall = 24
/** How long a result is reused, as long as one call can inspect all stops. */
const resultMaxAgeMs = 10_000
/** The cache keeps this many results for each current stop, but at least `resultsKeptMin`. */
const resultsKeptPerStop = 4
const resultsKeptMin = 1_000
/** A time long ago. It is finite, so that ages can be subtracted for sorting. */
const neverInspectedMs = -Number.MAX_SAFE_INTEGER

/** A stop has an `exit` if the consumer has disconnected there. That is part of the key, because it affects which record counts as odd. */
const toStopKey = ({ topic, partition, offset, exit }: Stop): string => JSON.stringify([topic, partition, offset, exit])

/** Caches the result for each stop. If the records cannot be read in time, `at` says nothing about them. */
export class RecordInspector implements OddRecords {
  readonly #sources: RecordSources
  readonly #host: ClusterHost
  readonly #time: Time
  readonly #inspections = new Map<string, Inspection>()

  constructor(sources: RecordSources, host: ClusterHost, time: Time) {
    this.#sources = sources
    this.#host = host
    this.#time = time
  }

  at(stop: Stop): OddRecord | undefined {
    return this.#inspections.get(toStopKey(stop))?.result?.oddRecord
  }

  findFirstRecord(stop: Stop): number | undefined {
    return this.#inspections.get(toStopKey(stop))?.result?.firstRecordOffset
  }

  /** Inspects the stops that are due, and waits at most `withinMs`. Slower inspections continue in the background. */
  async inspect(stops: readonly Stop[], withinMs: number): Promise<void> {
    if (stops.length === 0) return
    // The user can inject a fault such as "fail the next 3 fetches". The inspector's own fetches must not use it up.
    const hasActiveFault = this.#host.faults.list().some(it => it.ended === null)
    if (hasActiveFault) return
    // The inspections of one call share a reader, which is opened only if one of them runs.
    const openReader = once(async () => {
      const formats = await import('../records/record-formats.ts')
      return await formats.openFormatReader(this.#sources.registry())
    })
    const distinctStops = [...new Map(stops.map(stop => [toStopKey(stop), stop])).values()]
    const cacheSize = Math.max(resultsKeptMin, resultsKeptPerStop * distinctStops.length)
    // `setNewest` adds an entry, and evicts the oldest beyond `cacheSize`.
    for (const stop of this.#listDue(distinctStops))
      setNewest(this.#inspections, toStopKey(stop), this.#startInspection(stop, openReader), cacheSize)
    // This also waits for inspections that an earlier call has started, and that are still running.
    const completions = distinctStops.flatMap(stop => this.#inspections.get(toStopKey(stop))?.done ?? [])
    await resultWithin(this.#time.timers, withinMs, Promise.all(completions))
  }

  #startInspection(stop: Stop, openReader: OpenReader): Inspection {
    const previousResult = this.#inspections.get(toStopKey(stop))?.result
    const inspection: Inspection = { startedMs: this.#time.clock.nowMs(), result: previousResult, done: Promise.resolve() }
    const storeResult = (result: InspectionResult | undefined) => {
      inspection.result = result
    }
    const keepPreviousResult = () => undefined
    inspection.done = this.#examine(stop, openReader).then(storeResult, keepPreviousResult)
    return inspection
  }

  /** Chooses the stops for this call: first those that were never inspected, then those with the oldest results. */
  #listDue(stops: readonly Stop[]): Stop[] {
    // With more stops, each result is reused for longer, so that the load stays the same. 48 stops are inspected every 20 s, for example.
    const callsToInspectAll = Math.ceil(stops.length / stopsPerCall)
    const maxAgeMs = resultMaxAgeMs * callsToInspectAll
    const nowMs = this.#time.clock.nowMs()
    const measureAgeMs = (stop: Stop) => {
      const inspectedMs = this.#inspections.get(toStopKey(stop))?.startedMs ?? neverInspectedMs
      // The absolute value lets a result expire even if the wall clock has been set back.
      return Math.abs(nowMs - inspectedMs)
    }
    return stops
      .map(stop => ({ stop, ageMs: measureAgeMs(stop) }))
      .filter(({ ageMs }) => ageMs >= maxAgeMs)
      .sort((one, other) => other.ageMs - one.ageMs)
      .slice(0, stopsPerCall)
      .map(({ stop }) => stop)
  }

  async #examine(stop: Stop, openReader: OpenReader): Promise<InspectionResult | undefined> {
    const { subjects, readFormats } = await openReader()
    // If the consumer has disconnected without a sign of failure, a record is only odd if it contradicts the schema registry.
    // No record can contradict an empty registry, so the records need not be read.
    if (isOrdinaryExit(stop) && subjects.size === 0) return undefined
    const { topic, partition, offset } = stop
    const read = (from: number, count: number) => this.#sources.read({ topic, partition, offset: Math.max(0, from) }, count)
    const [earlierRecords, laterRecords] = await Promise.all([
      read(offset - recordsBefore, recordsBefore),
      read(offset, recordsAfter),
    ])
    // The first read can run past the stop, for example near the start of the partition. Its overlap with the second read is dropped.
    const records = [...earlierRecords.filter(it => it.offset < offset), ...laterRecords].filter(isIntactDataRecord)
    const { registry: registryTraffic } = this.#host.traffic
    const failedRegistryRequests = registryTraffic.activity('all', this.#time.clock.nowMs())
    // The schemas that clients have requested by id, but that the registry does not have.
    const missedSchemas = new Set(failedRegistryRequests.flatMap(it => findMissedSchema(it) ?? []))
    const firstRecordOffset = laterRecords.find(it => it.control === null)?.offset
    // After an exit, the record before the committed offset is a suspect too, so that offset must stay.
    const recordStop = stop.exit === undefined ? { ...stop, offset: firstRecordOffset ?? offset } : stop
    const oddRecord = findOddRecord(recordStop, await readFormats(topic, records), {
      subjects,
      // Whether any client has fetched a schema by its id, which shows that the registry is in use.
      hasServedIds: registryTraffic.hasServedIds,
      missedSchemas,
    })
    return { oddRecord, firstRecordOffset }
  }
}

/** Whether the consumer has disconnected without a sign of failure: it has no group, or has committed all that it received. */
function isOrdinaryExit({ offset, exit }: Stop): boolean {
  if (exit === undefined) return false
  const { commit, end: receivedEnd } = exit
  return commit === 'no-group' || offset >= receivedEnd
}

const isIntactDataRecord = ({ control, damage }: LogRecord): boolean => control === null && damage === undefined
