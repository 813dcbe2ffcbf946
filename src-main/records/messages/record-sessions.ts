// A session is one view of a topic, which the user pages through forwards or backwards. A page merges the records of one cursor per
// partition. It begins and ends at a `Cut`, which is a list with one offset for each partition, such as [10, 40].
import { randomBytes } from 'node:crypto'
import { describeTopicConfigs } from '../../../broker-core/client/admin/configs.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { Cut, RecordPage, RecordSession } from '../../contract/views/records.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { badInput, notFound, plainReason, reasonOf, refused } from '../../base/failures.ts'
import type { Caller, CallContext } from '../../base/calls/handlers.ts'
import {
  backwardCursor,
  forwardCursor,
  tolerantCursor,
  type PartitionCursor,
  type CursorOptions,
  type PartitionBounds,
} from '../reading/partition-cursor.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { readRecordPage } from './page.ts'
import { type PartitionSource, rangedSource } from '../reading/partition-source.ts'
import { rowColumns, type RowColumns } from './row-columns.ts'
import { lookAhead } from '../reading/row-order.ts'
import type { StartOffsets } from '../reading/start-offsets.ts'
import { TopicReader } from '../reading/topic-reader.ts'
import { inTimeRange } from '../reading/time-range.ts'
import { withConnection } from '../../base/with-send.ts'
import { BatchCache } from '../reading/batch-cache.ts'

const sessionsMax = 256
const sessionsPerCallerMax = 64
const idleTimeoutMs = 900_000
const sweepIntervalMs = 60_000
/** The fetch budget that all cursors of a page share. Each gets between `cursorBytesMin` and `cursorBytesMax`. */
const readBytesMax = 8_388_608
const cursorBytesMin = 65_536
const cursorBytesMax = 524_288
/** A forward read prefetches this many pages. */
const forwardPages = 3

interface Session {
  /** The id of the client that has opened the session, such as a window of the UI. */
  readonly caller: string
  readonly reader: TopicReader
  readonly source: PartitionSource
  /** The batches of the current page, whose cursors may read one batch in several steps. */
  readonly batches: BatchCache
  readonly partitions: readonly number[]
  readonly include: (record: LogRecord) => boolean
  readonly decoding: Decoding
  readonly columns: RowColumns
  /** The start and end offset of each partition, as of the last page. */
  readonly bounds: PartitionBounds[]
  /** The offsets at which the session started. Undefined for a time range, whose rows are ordered by timestamp alone. */
  readonly anchor: Cut | undefined
  /** The cursors of the last page in each direction, so that the next page can use their prefetched records. */
  readonly lastCursors: Map<'forward' | 'backward', { readonly cursors: readonly PartitionCursor[]; readonly cut: Cut }>
  /** Partitions that no page can read, because their start is unknown, with the reasons. */
  readonly skipped: readonly string[]
  /** Partitions that the current page could not read, with the reasons. */
  missing: string[]
  /** Settles when the previous page is done. A session builds one page at a time. */
  last: Promise<unknown>
  usedAtMs: number
}

export interface RecordSessions {
  /** Creates an id for the session, unless it is being reopened under `id`. */
  open(
    client: KafkaClient,
    request: ParsedOf<'records.open'>,
    decoding: Decoding,
    context: CallContext,
    id?: string,
  ): Promise<RecordSession>
  has(session: string): boolean
  page(request: ParsedOf<'records.page'>, signal: AbortSignal): Promise<RecordPage>
  close(session: string): void
  /** Closes all sessions. */
  stop(): void
}

/** Manages browsing sessions, with a limit per caller and in total. At a limit, the caller's least recently used one is evicted. */
export function createRecordSessions(nowMs: () => number): RecordSessions {
  const sessions = new Map<string, Session>()
  const sweeper = setInterval(() => {
    for (const [id, session] of sessions) if (nowMs() - session.usedAtMs > idleTimeoutMs) sessions.delete(id)
  }, sweepIntervalMs)
  sweeper.unref()
  const watchedCallers = new WeakSet<Caller>()
  const closeSessionsWithCaller = (caller: Caller) => {
    if (watchedCallers.has(caller)) return
    watchedCallers.add(caller)
    caller.onClose(() => {
      for (const [id, session] of sessions) if (session.caller === caller.id) sessions.delete(id)
    })
  }
  return {
    async open(client, request, decoding, context, id = randomBytes(12).toString('base64url')) {
      const { signal, caller } = context
      const columns = rowColumns(request, decoding)
      // The first page needs the topic's usual formats, which are detected from a sample. Start that while the offsets are looked up.
      void decoding.loadUsualFormats()
      // Pages get a connection of their own, so that the user does not wait behind other requests.
      const batches = new BatchCache(request.inBackground === true ? client : withConnection(client, 'pages'))
      const reader = new TopicReader(batches.wrap(), request)
      const [start, timestampType] = await Promise.all([
        reader.resolveStart({ ...request, signal }),
        readTimestampType(client, request.topic, signal),
      ])
      const partitions = start.partitions.map(it => it.partition)
      evictIfFull(sessions, caller.id)
      const { source, skipped } = limitToStart(reader, start, request.start.kind === 'oldest')
      const include = createRecordPredicate(request)
      const anchor = request.start.kind === 'time' || request.untilMs !== null ? undefined : start.anchor
      const reading = { reader, source, skipped, batches, partitions, include, decoding, columns, anchor }
      const session = { caller: caller.id, ...reading, bounds: [...start.partitions] }
      sessions.set(id, newSession(session, nowMs()))
      closeSessionsWithCaller(caller)
      return {
        session: id,
        topic: request.topic,
        partitions: start.partitions,
        anchor: start.anchor,
        firstDirection: start.firstDirection,
        note: start.note,
        recordsAtMost: start.recordsAtMost,
        timestampType,
        startedAtMs: request.start.kind === 'time' ? request.start.timestampMs : null,
      }
    },
    async page(request, signal) {
      const session = sessions.get(request.session)
      if (session === undefined) throw notFound('this view has expired: open the topic again')
      if (request.from.length !== session.partitions.length)
        throw badInput(`from must have ${session.partitions.length} offsets, one per partition`)
      session.usedAtMs = nowMs()
      // Wait for the session's previous page, whether or not it succeeds.
      const result = session.last.then(
        () => readPage(session, request, signal, nowMs),
        () => readPage(session, request, signal, nowMs),
      )
      session.last = result.catch(() => undefined)
      return await result
    },
    has: session => sessions.has(session),
    close: session => void sessions.delete(session),
    stop() {
      clearInterval(sweeper)
      sessions.clear()
    },
  }
}

/**
 * Limits reading to the session's offset ranges. A partition whose start offset could not be looked up is skipped, unless the session
 * starts at the oldest records, for which offset 0 will do.
 */
function limitToStart(reader: TopicReader, start: StartOffsets, isFromOldest: boolean): Pick<Session, 'source' | 'skipped'> {
  const ranges = new Map(start.ranges)
  const skipped: string[] = []
  for (const [partition, error] of start.unreadable)
    if (isFromOldest) reader.ignoreFailedLookup(partition)
    else {
      ranges.set(partition, { from: 0, to: 0 })
      skipped.push(`partition ${partition}: ${plainReason(error)}`)
    }
  return { source: rangedSource(reader, ranges), skipped }
}

const newSession = (session: Omit<Session, 'lastCursors' | 'missing' | 'last' | 'usedAtMs'>, usedAtMs: number): Session => ({
  ...session,
  lastCursors: new Map(),
  missing: [],
  last: Promise.resolve(),
  usedAtMs,
})

async function readPage(
  session: Session,
  request: ParsedOf<'records.page'>,
  signal: AbortSignal,
  nowMs: () => number,
): Promise<RecordPage> {
  const startMs = nowMs()
  signal.throwIfAborted()
  session.missing = [...session.skipped]
  const cursors = prepareCursors(session, request)
  session.lastCursors.delete(request.direction)
  const bytesMax = Math.min(cursorBytesMax, Math.max(cursorBytesMin, Math.floor(readBytesMax / cursors.length)))
  const { anchor, decoding, columns } = session
  const pageRequest = { ...request, read: { bytesMax, signal }, ...(anchor === undefined ? {} : { anchor }) }
  const { gaps, ...page } = await readRecordPage(cursors, pageRequest, decoding, columns).finally(() => session.batches.clear())
  for (const [index, cursor] of cursors.entries()) session.bounds[index] = cursor.bounds
  const cut = request.direction === 'forward' ? page.end : page.start
  session.lastCursors.set(request.direction, { cursors, cut })
  return { ...page, missing: session.missing, coverage: session.reader.coverage(gaps), tookMs: nowMs() - startMs }
}

/** Reuses the last page's cursors when this page continues it. Exhausted ones are replaced, because their partition may have grown. */
function prepareCursors(session: Session, request: ParsedOf<'records.page'>): readonly PartitionCursor[] {
  const { direction, from } = request
  const last = session.lastCursors.get(direction)
  const continuesLastPage = last !== undefined && last.cut.every((offset, index) => offset === from[index])
  // Estimates what each cursor needs: its share of the page, a margin of 25%, and the records that it looks ahead at for sorting.
  const recordsPerCursor = Math.ceil((request.count / session.partitions.length) * 1.25) + lookAhead + 1
  const noteUnreadable = (partition: number, error: unknown) =>
    void session.missing.push(`partition ${partition}: ${reasonOf(error)}`)
  return session.partitions.map((partition, index) => {
    const lastCursor = continuesLastPage ? last.cursors[index] : undefined
    if (lastCursor !== undefined && !lastCursor.isExhausted()) return lastCursor
    const { source, include } = session
    const options: CursorOptions = { partition, source, include, bounds: session.bounds[index] as PartitionBounds }
    const at = from[index] as number
    return tolerantCursor(
      direction === 'forward'
        ? forwardCursor(options, at, recordsPerCursor * forwardPages)
        : backwardCursor(options, at, recordsPerCursor),
      noteUnreadable,
    )
  })
}

function createRecordPredicate(request: ParsedOf<'records.open'>): Session['include'] {
  const isInTimeRange = inTimeRange(request)
  return record => (request.showControl || record.control === null) && isInTimeRange(record)
}

function evictIfFull(sessions: Map<string, Session>, caller: string): void {
  const ownSessions = [...sessions].flatMap(([id, session]) => (session.caller === caller ? [{ id, session }] : []))
  const isFull = ownSessions.length >= sessionsPerCallerMax || sessions.size >= sessionsMax
  if (!isFull) return
  if (ownSessions.length === 0) throw refused('too many topics are open in other windows: close some of them')
  const leastRecentlyUsed = ownSessions.reduce((oldest, it) => (it.session.usedAtMs < oldest.session.usedAtMs ? it : oldest))
  sessions.delete(leastRecentlyUsed.id)
}

async function readTimestampType(
  client: KafkaClient,
  topic: string,
  signal: AbortSignal,
): Promise<RecordSession['timestampType']> {
  const configs = await describeTopicConfigs(client, topic, { signal, timeoutMs: 2_000 }).catch(() => [])
  const value = configs.find(config => config.name === 'message.timestamp.type')?.value
  if (value === 'LogAppendTime') return 'append'
  return value === 'CreateTime' ? 'create' : 'unknown'
}
