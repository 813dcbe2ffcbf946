/** Limits that the window and the main process share. */
export const previewCharsMax = 400
export const headersShownMax = 8
export const detailCharsMax = 262_144
export const noticesMax = 200
export const fieldsMax = 16
export const fieldCharsMax = 200
export const auditMax = 1_000
/** The number of scans, exports and imports at the same time. */
export const jobsMax = 16
/** The number of live views at the same time, in all windows together. */
export const tailsMax = 64
/** The length of a note on a topic. */
export const noteCharsMax = 2_000
/** The characters of the name of a snapshot. */
export const snapshotNameMax = 100

/** Dead letters that are read, and can be sent, at a time. */
export const lettersAtOnceMax = 50_000
