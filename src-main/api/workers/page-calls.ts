// The worker's handlers for browsing a topic. `records.open` starts a *session*: one list of records in the UI, whose pages `records.page`
// returns. A session's *anchor* is its start offset in each partition. The request that opened a session is stored in `context.memory`,
// which survives the worker, so that a new worker can reopen the session under the same id.
import type { CallContext, Handlers } from '../../base/calls/handlers.ts'
import { notFound } from '../../base/failures.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { pageOfRecords } from '../../contract/calls/records.ts'
import type { RecordPage, RecordSession } from '../../contract/views/records.ts'
import type { SchemaSources } from '../../formats/decoders/decoding.ts'
import { UsualFormatCache } from '../../formats/decoders/topic-format/usual-format-cache.ts'
import { damagedFileLocator, withDamagedFiles } from '../../records/messages/record-location.ts'
import { createRecordDetails } from '../../records/messages/record-detail.ts'
import { createRecordSessions } from '../../records/messages/record-sessions.ts'
import { createRequestDecoding, openSource, type WorkerContext } from './worker-context.ts'

type OpenRequest = ParsedOf<'records.open'>

/** These requests are about one part of a record, so their single decoder is used whether that is the key or the value. */
const withKeyAndValueDecoder = (request: ParsedOf<'records.text' | 'records.field'>) => ({
  ...request,
  keyDecoder: request.decoder,
  valueDecoder: request.decoder,
})

/** Handlers for pages of records and single records. They must not write, because the main process retries them if the worker crashes. */
export function pageCalls(context: WorkerContext): Partial<Handlers> {
  const { sources } = context
  const sessions = createRecordSessions(Date.now)
  const details = createRecordDetails()
  const openTopic = async (request: Pick<OpenRequest, 'connection' | 'topic' | 'inBackground'>) => {
    const { client, schemas, files } = await openSource(sources, request)
    /** Adds the file names and positions of damaged records. */
    const withFileLocations = <T extends Parameters<typeof withDamagedFiles>[0][number]>(items: readonly T[]) =>
      withDamagedFiles(items, damagedFileLocator(client, request.topic, files))
    return { client, schemas: request.inBackground === true ? withoutSample(schemas) : schemas, withFileLocations }
  }
  const openSession = async (request: OpenRequest, callContext: CallContext, sessionId?: string): Promise<RecordSession> => {
    const { client, schemas } = await openTopic(request)
    return await sessions.open(client, request, createRequestDecoding(context, request, schemas), callContext, sessionId)
  }
  /** Sessions of a previous worker that are being reopened. */
  const reopeningSessions = new Map<string, Promise<unknown>>()
  const readPage = async (pageRequest: ParsedOf<'records.page'>, callContext: CallContext): Promise<RecordPage> => {
    const { session } = pageRequest
    const request = context.memory.get(session) as OpenRequest | undefined
    if (request === undefined) throw notFound('this view has expired: open the topic again')
    if (!sessions.has(session)) {
      const reopenedSession =
        reopeningSessions.get(session) ??
        openSession(request, callContext, session).finally(() => reopeningSessions.delete(session))
      reopeningSessions.set(session, reopenedSession)
      await reopenedSession
    }
    const recordPage = await sessions.page(pageRequest, callContext.signal)
    const { withFileLocations } = await openTopic(request)
    return { ...recordPage, rows: withFileLocations(recordPage.rows) }
  }
  return {
    async 'records.open'(request, callContext) {
      const { formats } = await sources.open(request.connection)
      formats.forget(request.topic)
      const session = await openSession(request, callContext)
      context.memory.set(session.session, pinRequest(request, session))
      if (request.firstRows === null) return session
      const { anchor: from, firstDirection: direction } = session
      const firstPageRequest = pageOfRecords.parse({ session: session.session, from, direction, count: request.firstRows })
      const firstPage = await readPage(firstPageRequest, callContext).catch(() => undefined)
      return firstPage === undefined ? session : { ...session, firstPage }
    },
    'records.page': readPage,
    async 'records.close'({ session }) {
      // Null deletes the stored request.
      context.memory.set(session, null)
      sessions.close(session)
      return await Promise.resolve(null)
    },
    async 'records.detail'(request, { signal }) {
      const { client, schemas, withFileLocations } = await openTopic(request)
      const detail = await details.detail(client, request, createRequestDecoding(context, request, schemas), signal)
      return withFileLocations([detail])[0] ?? detail
    },
    async 'records.bytes'(request, { signal }) {
      return await details.bytes((await openTopic(request)).client, request, signal)
    },
    async 'records.text'(request, { signal }) {
      const { client, schemas } = await openTopic(request)
      const decoding = createRequestDecoding(context, withKeyAndValueDecoder(request), schemas)
      return await details.text(client, request, decoding, signal)
    },
    async 'records.field'(request, { signal }) {
      const { client, schemas } = await openTopic(request)
      const decoding = createRequestDecoding(context, withKeyAndValueDecoder(request), schemas)
      return await details.field(client, request, decoding, signal)
    },
  }
}

/**
 * Normally, a sample of the topic is read to learn its usual format, and records in another format are marked as poison pills. Background
 * reads skip that sample, because they have a download budget and never mark records.
 */
function withoutSample(schemas: SchemaSources): SchemaSources {
  const { topicFormat } = schemas
  return { ...schemas, topicFormat: topicFormat && (topic => ({ ...topicFormat(topic), usual: new UsualFormatCache() })) }
}

/**
 * Returns a request that reopens the same partitions at the same offsets, even if records were added since. A start time is kept as a
 * time, because it also selects records.
 */
function pinRequest(request: OpenRequest, { partitions, anchor }: RecordSession): OpenRequest {
  const partitionNumbers = partitions.map(({ partition }) => partition)
  if (request.start.kind === 'time') return { ...request, partitions: partitionNumbers }
  const offsets = partitionNumbers.map((partition, index) => ({ partition, offset: anchor[index] ?? 0 }))
  return { ...request, partitions: partitionNumbers, start: { kind: 'offsets', offsets } }
}
