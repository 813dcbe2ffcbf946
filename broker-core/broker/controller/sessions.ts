import type { BrokerSessions } from './controller.ts'
import type { MetadataImage } from './image.ts'
import type { LogEndReport } from './log-end-reports.ts'

/**
 * What only the active controller knows about its brokers: when each was last in contact, how far it has read the metadata, and
 * where its controlled shutdown began. The next active controller starts with a new session for every broker.
 */
export interface SessionBook extends BrokerSessions {
  /** Starts or extends a broker's session. `metadataOffset` is how far the broker has read the metadata log. */
  renew(brokerId: number, metadataOffset: number, nowMs: number): void
  /** Stores the log ends that a broker reported for unclean recovery. Does nothing if the broker has no session. */
  replaceLogEnds(brokerId: number, reports: readonly LogEndReport[]): void
  /** The records that started the broker's controlled shutdown end at `offset`. Only the first call counts. */
  shutdownDecided(brokerId: number, offset: number): void
  forget(brokerId: number): void
  /** Treats all brokers as if they had just been in contact. */
  renewAll(nowMs: number): void
  /** Brokers that are registered and not fenced, but have been silent for longer than the session timeout (REPL-20). */
  expired(image: MetadataImage, nowMs: number): number[]
  /** Monotonic time at which the next session of an unfenced broker expires; undefined when there is none. */
  nextExpiryMs(image: MetadataImage): number | undefined
}

interface Session {
  readonly startedMs: number
  /** By `<topic id>-<partition>`. */
  logEnds?: ReadonlyMap<string, LogEndReport>
  lastContactMs: number
  metadataOffset: number
}

/** The metadata offset of a broker that has not sent a heartbeat to this controller yet. */
const unknownOffset = -1

export function openSessions(options: {
  readonly sessionTimeoutMs: number
  image(): MetadataImage
  nowMs(): number
}): SessionBook {
  const { sessionTimeoutMs } = options
  const sessions = new Map<number, Session>()
  const shutdownOffsets = new Map<number, number>()
  const listUnfenced = (image: MetadataImage) => [...image.brokers.values()].filter(broker => !broker.fenced)
  for (const broker of listUnfenced(options.image()))
    sessions.set(broker.brokerId, { startedMs: options.nowMs(), lastContactMs: options.nowMs(), metadataOffset: unknownOffset })
  // REPL-19: the offset of a shutdown that an earlier controller decided is unknown. So the other brokers must have read the newest
  // record before that broker may stop.
  for (const { brokerId, inControlledShutdown } of listUnfenced(options.image()))
    if (inControlledShutdown) shutdownOffsets.set(brokerId, options.image().offset - 1)
  const getExpiryMs = (brokerId: number): number =>
    (sessions.get(brokerId)?.lastContactMs ?? Number.NEGATIVE_INFINITY) + sessionTimeoutMs

  return {
    renew(brokerId, metadataOffset, nowMs) {
      const session = sessions.get(brokerId)
      if (session === undefined) sessions.set(brokerId, { startedMs: nowMs, lastContactMs: nowMs, metadataOffset })
      else {
        session.lastContactMs = nowMs
        session.metadataOffset = Math.max(session.metadataOffset, metadataOffset)
      }
    },
    replaceLogEnds(brokerId, reports) {
      const session = sessions.get(brokerId)
      if (session !== undefined)
        session.logEnds = new Map(reports.map(report => [`${report.topicId}-${report.partition}`, report]))
    },
    logEnd: (brokerId, topicId, partition) => sessions.get(brokerId)?.logEnds?.get(`${topicId}-${partition}`),
    ageMs: brokerId => options.nowMs() - (sessions.get(brokerId)?.startedMs ?? options.nowMs()),
    shutdownDecided(brokerId, offset) {
      if (!shutdownOffsets.has(brokerId)) shutdownOffsets.set(brokerId, offset)
    },
    forget(brokerId) {
      sessions.delete(brokerId)
      shutdownOffsets.delete(brokerId)
    },
    renewAll(nowMs) {
      for (const session of sessions.values()) session.lastContactMs = nowMs
    },
    expired: (image, nowMs) =>
      listUnfenced(image)
        .map(broker => broker.brokerId)
        .filter(brokerId => getExpiryMs(brokerId) <= nowMs),
    nextExpiryMs(image) {
      const expiries = listUnfenced(image).map(broker => getExpiryMs(broker.brokerId))
      return expiries.length === 0 ? undefined : Math.min(...expiries)
    },
    hasSession: brokerId => getExpiryMs(brokerId) > options.nowMs(),
    lowestActiveOffset() {
      const activeBrokers = listUnfenced(options.image()).filter(broker => !broker.inControlledShutdown)
      return Math.min(
        Number.POSITIVE_INFINITY,
        ...activeBrokers.map(broker => sessions.get(broker.brokerId)?.metadataOffset ?? unknownOffset),
      )
    },
    shutdownOffset: brokerId => shutdownOffsets.get(brokerId),
  }
}
