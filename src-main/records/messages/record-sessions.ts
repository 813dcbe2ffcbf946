// A session is one view of a topic, which the user pages through forwards or backwards. This file opens sessions, and closes them when
// they are idle, when their caller is gone, or when there are too many. A *caller* is a client of the app, such as a window of the UI.
// A page begins and ends at a `PageBoundary`, which is a list with one offset for each partition, such as [10, 40].
import { randomBytes } from 'node:crypto'
import { describeTopicConfigs } from '../../../broker-core/client/admin/configs.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { RecordPage, RecordSession } from '../../contract/views/records.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { badInput, notFound, refused } from '../../base/failures.ts'
import type { Caller, CallContext } from '../../base/calls/handlers.ts'
import { rangedSource } from '../reading/partition-source.ts'
import { rowColumns } from './row-columns.ts'
import type { StartOffsets } from '../reading/start-offsets.ts'
import { TopicReader } from '../reading/topic-reader.ts'
import { resolveSessionRange } from './session-range.ts'
import { withConnection } from '../../base/with-send.ts'
import { BatchCache } from '../reading/cache/batch-cache.ts'
import { type PagedView, SessionPager } from './session-pager.ts'

const sessionsMax = 256
const sessionsPerCallerMax = 64
const idleTimeoutMs = 900_000
const sweepIntervalMs = 60_000

interface Session {
  /** The id of the client that has opened the session, such as a window of the UI. */
  readonly caller: string
  readonly pager: SessionPager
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

  // Each caller gets only one listener, which closes all of its sessions.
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
      // Pages that the user is waiting for get a connection of their own, so that they don't queue behind other requests.
      const pageClient = request.inBackground === true ? client : withConnection(client, 'pages')
      const batches = new BatchCache(pageClient)
      // `wrap` returns a client whose fetches go through the cache.
      const reader = new TopicReader(batches.wrap(), request)
      const [start, timestampType] = await Promise.all([
        resolveSessionRange(reader, request, signal),
        readTimestampType(client, request.topic, signal),
      ])
      evictIfFull(sessions, caller.id)
      // Rows that are reserved for idle partitions would hide a gap in a result, which must continue in the order of its export.
      const isOrderedByTime = request.side !== undefined || request.start.kind === 'time' || request.untilMs !== null
      const view: PagedView = {
        reader,
        batches,
        partitions: start.partitions.map(it => it.partition),
        bounds: start.partitions,
        source: limitToStart(reader, start, request),
        include: (record, partition) => (request.showControl || record.control === null) && start.includes(record, partition),
        decoding,
        columns,
        anchor: isOrderedByTime ? undefined : start.anchor,
        endsMidLog: request.side === 'before-start',
      }
      sessions.set(id, { caller: caller.id, pager: new SessionPager(view, nowMs), usedAtMs: nowMs() })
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
      const { partitionCount } = session.pager
      if (request.from.length !== partitionCount) throw badInput(`from must have ${partitionCount} offsets, one per partition`)
      session.usedAtMs = nowMs()
      return await session.pager.readInTurn(request, signal)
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
function limitToStart(reader: TopicReader, start: StartOffsets, request: ParsedOf<'records.open'>): PagedView['source'] {
  const isFromOldest = request.start.kind === 'oldest'
  const ranges = new Map(start.ranges)
  for (const partition of start.unreadable.keys())
    if (isFromOldest) reader.ignoreFailedLookup(partition)
    // An empty range keeps the partition from being read.
    else ranges.set(partition, { from: 0, to: 0 })
  return rangedSource(reader, ranges)
}

/** Makes room for a session by closing one of the caller's own. Throws if other callers hold all sessions. */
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
