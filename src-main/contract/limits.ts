// Limits that the UI and the main process share.

export const previewCharsMax = 400
export const headersShownMax = 8
export const detailCharsMax = 262_144
export const noticesMax = 200
export const fieldsMax = 16
export const fieldCharsMax = 200
export const auditMax = 1_000
/** The maximum number of concurrent scans, exports and imports. */
export const jobsMax = 16
/** The maximum number of concurrent live views, in all windows together. */
export const tailsMax = 64
/** The length of a note on a topic. */
export const noteCharsMax = 2_000
/** The length of a snapshot's name. */
export const snapshotNameMax = 100

/** How long the samples of rates and lag are kept in memory, one per second. */
export const liveHistoryMs = 900_000
/** Only this many groups, those with the highest lag, get a line in charts of several groups. */
export const lagLinesMax = 50

/** The maximum number of dead-letter records that are read or replayed at a time. */
export const replayRecordsMax = 50_000

/** The limits of the consumer lab, shared by the UI and the main process. */
export const labPartitionsMax = 60
export const labMembersMax = 20

/** The assignors that each group protocol supports, the default first. */
export const labAssignors = {
  classic: ['range', 'roundrobin', 'sticky', 'cooperative-sticky'],
  consumer: ['uniform', 'range'],
} as const

/** The ways in which a member can commit its offsets. */
export const labCommits = ['automatic', 'after', 'asynchronous', 'before', 'none'] as const

export const savedNameCharsMax = 80
/** The serialized Produce form. A larger draft is not stored. */
export const draftCharsMax = 262_144

/** Starts the id of the practice cluster's connection. Like all ids that start with `opened`, it is never saved. */
export const practiceConnectionPrefix = 'opened-practice-'

/** The most groups, and the most topics, that one list reports as visible. */
export const shownNamesMax = 500

/** The page of a group with more partitions than this is abridged. */
export const wholePartitionsMax = 2_000
/** How many partitions an abridged page of a group lists. */
export const abridgedPartitionsMax = 500
