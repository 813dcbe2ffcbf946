// Reads the records around a "stop": an offset at which a consumer of the local cluster is stuck, keeps retrying, or has
// disconnected. It looks for an "odd" record there, whose format differs from that of its neighbours or contradicts its schema.
// Example: a group keeps retrying offset 42, which is plain text among Avro records. After `inspect`, `at` returns that record.
import { setNewest } from '../../../../broker-core/kafka/base/newest-entries.ts'
import { once } from '../../../base/once.ts'
import { resultWithin, type Time } from '../../../base/scheduling/time.ts'
import type { HttpAddress } from '../../../connections/http/http-address.ts'
import type { PartitionPosition } from '../../../contract/views/findings.ts'
import type { LogRecord } from '../../../formats/log-record.ts'
import type { ClusterHost } from '../../../local-cluster/cluster-host.ts'
import { findMissedSchema } from '../clients/registry-checks.ts'
import { findOddRecord, type OddRecord, type OddRecords, type Stop } from '../records/odd-records.ts'
import type { openFormatReader } from '../records/record-formats.ts'

export interface RecordSources {
  /** Reads committed records from a position on, or from the start of the partition if that is later. */
  read(from: PartitionPosition, recordsMax: number): Promise<readonly LogRecord[]>
  registry(): HttpAddress | null
}

const recordsBefore = 10
const recordsAfter = 200
/** One call inspects at most this many stops, and the others take turns. Callers list the most important ones first. */
const stopsAtOnce = 24
/** How long a result is reused. It is multiplied by the number of turns, so that more stops don't cause more load. */
const freshMs = 10_000
/** The cache keeps this many results for each current stop, but at least `resultsKeptMin`. */
const resultsKeptPerStop = 4
const resultsKeptMin = 1_000

const toStopKey = ({ topic, partition, offset, exit }: Stop): string => JSON.stringify([topic, partition, offset, exit])

/** Caches the result for each stop. If the records cannot be read in time, `at` says nothing about them. */
export class RecordInspector implements OddRecords {
  readonly #sources: RecordSources
  readonly #host: ClusterHost
  readonly #time: Time
  readonly #results = new Map<string, { readonly atMs: number; done: Promise<unknown>; odd: OddRecord | undefined }>()

  constructor(sources: RecordSources, host: ClusterHost, time: Time) {
    this.#sources = sources
    this.#host = host
    this.#time = time
  }

  at(stop: Stop): OddRecord | undefined {
    return this.#results.get(toStopKey(stop))?.odd
  }

  async inspect(stops: readonly Stop[], withinMs: number): Promise<void> {
    if (stops.length === 0) return
    // An injected fault may be limited to a number of requests. The fetches here must not use those up.
    const hasActiveFault = this.#host.faults.list().some(it => it.ended === null)
    if (hasActiveFault) return
    const openReader = once(async () => {
      const formats = await import('../records/record-formats.ts')
      return await formats.openFormatReader(this.#sources.registry())
    })
    const distinctStops = [...new Map(stops.map(stop => [toStopKey(stop), stop])).values()]
    for (const stop of this.#listDue(distinctStops)) {
      const previousResult = this.#results.get(toStopKey(stop))
      // The previous result stays in place until the new one has arrived.
      const result = { atMs: this.#time.clock.nowMs(), odd: previousResult?.odd, done: Promise.resolve<unknown>(undefined) }
      result.done = this.#examine(stop, openReader).then(
        odd => {
          result.odd = odd
        },
        () => undefined,
      )
      setNewest(this.#results, toStopKey(stop), result, Math.max(resultsKeptMin, resultsKeptPerStop * distinctStops.length))
    }
    const pending = distinctStops.flatMap(stop => this.#results.get(toStopKey(stop))?.done ?? [])
    await resultWithin(this.#time.timers, withinMs, Promise.all(pending))
  }

  /** Stops that were never inspected come first, then those with the oldest results. */
  #listDue(stops: readonly Stop[]): Stop[] {
    const maxAgeMs = freshMs * Math.ceil(stops.length / stopsAtOnce)
    const nowMs = this.#time.clock.nowMs()
    const findInspectedMs = (stop: Stop) => this.#results.get(toStopKey(stop))?.atMs ?? -Number.MAX_SAFE_INTEGER
    return stops
      .map(stop => ({ stop, ageMs: Math.abs(nowMs - findInspectedMs(stop)) }))
      .filter(({ ageMs }) => ageMs >= maxAgeMs)
      .sort((one, other) => other.ageMs - one.ageMs)
      .slice(0, stopsAtOnce)
      .map(({ stop }) => stop)
  }

  async #examine(stop: Stop, openReader: () => ReturnType<typeof openFormatReader>): Promise<OddRecord | undefined> {
    const { subjects, readFormats } = await openReader()
    const { topic, partition, offset, exit } = stop
    // `exit` is set if the consumer has disconnected, and `exit.end` is where the records that it received end.
    // An exit is ordinary if the consumer has no group, or has committed all that it received. Then only a record that contradicts
    // the schema registry is reported, which is impossible if the registry has no subjects.
    const isOrdinaryExit = exit !== undefined && (exit.commit === 'no-group' || offset >= exit.end)
    if (isOrdinaryExit && subjects.size === 0) return undefined
    const read = (from: number, count: number) => this.#sources.read({ topic, partition, offset: Math.max(0, from) }, count)
    const [earlierRecords, laterRecords] = await Promise.all([
      read(offset - recordsBefore, recordsBefore),
      read(offset, recordsAfter),
    ])
    const records = [...earlierRecords.filter(it => it.offset < offset), ...laterRecords].filter(
      it => it.control === null && it.damage === undefined,
    )
    const { registry } = this.#host.traffic
    // The schemas that clients have requested from the registry without success.
    const missedSchemas = new Set(registry.activity('all', this.#time.clock.nowMs()).flatMap(it => findMissedSchema(it) ?? []))
    return findOddRecord(stop, await readFormats(topic, records), {
      subjects,
      hasServedIds: registry.hasServedIds,
      missedSchemas,
    })
  }
}
