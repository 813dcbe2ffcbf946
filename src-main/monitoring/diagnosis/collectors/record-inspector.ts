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
/** Further stops take turns. Callers list the most important ones first. */
const stopsAtOnce = 24
/** How long a result is reused. It is multiplied by the number of turns, so that more stops don't cause more load. */
const freshMs = 10_000
const resultsKeptMin = 1_000

const toStopKey = ({ topic, partition, offset, exit }: Stop): string => JSON.stringify([topic, partition, offset, exit])

/** Reads the records at which consumers of the local cluster have stopped. If they cannot be read in time, nothing is said about them. */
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
    // These requests would use up the hits of a fault that is meant for the application.
    if (stops.length === 0 || this.#host.faults.list().some(it => it.ended === null)) return
    const openReader = once(async () => {
      const formats = await import('../records/record-formats.ts')
      return await formats.openFormatReader(this.#sources.registry())
    })
    const distinct = [...new Map(stops.map(stop => [toStopKey(stop), stop])).values()]
    for (const stop of this.#listDue(distinct)) {
      const known = this.#results.get(toStopKey(stop))
      const result = { atMs: this.#time.clock.nowMs(), odd: known?.odd, done: Promise.resolve<unknown>(undefined) }
      result.done = this.#examine(stop, openReader).then(
        odd => {
          result.odd = odd
        },
        () => undefined,
      )
      setNewest(this.#results, toStopKey(stop), result, Math.max(resultsKeptMin, 4 * distinct.length))
    }
    const pending = distinct.flatMap(stop => this.#results.get(toStopKey(stop))?.done ?? [])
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
    // After an ordinary exit, only a contradiction with the registry is reported.
    const isOrdinaryExit = exit !== undefined && (exit.commit === 'no-group' || offset >= exit.end)
    if (isOrdinaryExit && subjects.size === 0) return undefined
    const read = (from: number, count: number) => this.#sources.read({ topic, partition, offset: Math.max(0, from) }, count)
    const [before, after] = await Promise.all([read(offset - recordsBefore, recordsBefore), read(offset, recordsAfter)])
    const records = [...before.filter(it => it.offset < offset), ...after].filter(
      it => it.control === null && it.damage === undefined,
    )
    const { registry } = this.#host.traffic
    const missedSchemas = new Set(registry.activity('all', this.#time.clock.nowMs()).flatMap(it => findMissedSchema(it) ?? []))
    return findOddRecord(stop, await readFormats(topic, records), {
      subjects,
      hasServedIds: registry.hasServedIds,
      missedSchemas,
    })
  }
}
