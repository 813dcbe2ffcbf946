// The active controller's broker sessions (KIP-631). They are kept only in memory.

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
  /** Stores the offset of the last metadata record that was written to begin a controlled shutdown. Only a broker's first call counts. */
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

const listUnfenced = (image: MetadataImage) => [...image.brokers.values()].filter(broker => !broker.fenced)

/** Called when a controller becomes active. Every unfenced broker starts with a full session. */
export function openSessions(options: {
  readonly sessionTimeoutMs: number
  image(): MetadataImage
  nowMs(): number
}): SessionBook {
  const { sessionTimeoutMs } = options
  const sessions = new Map<number, Session>()
  const shutdownOffsets = new Map<number, number>()
  for (const { brokerId, inControlledShutdown } of listUnfenced(options.image())) {
    sessions.set(brokerId, { startedMs: options.nowMs(), lastContactMs: options.nowMs(), metadataOffset: unknownOffset })
    // REPL-19: a stopping broker must wait until the others have read the records that moved its leaderships. This controller does
    // not know where its predecessor wrote those, so it assumes the newest record.
    if (inControlledShutdown) shutdownOffsets.set(brokerId, options.image().offset - 1)
  }

  /** A broker without a session counts as expired long ago. */
  function getExpiryMs(brokerId: number): number {
    const session = sessions.get(brokerId)
    return session === undefined ? Number.NEGATIVE_INFINITY : session.lastContactMs + sessionTimeoutMs
  }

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
    ageMs(brokerId) {
      const session = sessions.get(brokerId)
      return session === undefined ? 0 : options.nowMs() - session.startedMs
    },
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
    /** The metadata offset that all active brokers have reached. Infinity if there are none. */
    lowestActiveOffset() {
      const activeBrokers = listUnfenced(options.image()).filter(broker => !broker.inControlledShutdown)
      const metadataOffsets = activeBrokers.map(({ brokerId }) => sessions.get(brokerId)?.metadataOffset ?? unknownOffset)
      return Math.min(Number.POSITIVE_INFINITY, ...metadataOffsets)
    },
    shutdownOffset: brokerId => shutdownOffsets.get(brokerId),
  }
}
