/**
 * Identifies a schema by the path of the request to the registry. There are several kinds of ids, and the same id can mean different schemas in
 * different contexts, so the path includes the subject. A fragment (`#…`) holds what only we need to know.
 */
export type SchemaKey = string

const idStart = '/schemas/ids/'
/** A registry with several contexts uses the subject to find the id's context. */
export const idKey = (id: number, subject: string): SchemaKey => `${idStart}${id}?subject=${encodeURIComponent(subject)}`
/** Extracts the id from a key that `idKey` created. Undefined for other keys. */
export const idIn = (key: SchemaKey): number | undefined =>
  key.startsWith(idStart) ? Number.parseInt(key.slice(idStart.length), 10) : undefined
export const guidKey = (guid: string, subject: string): SchemaKey =>
  `/schemas/guids/${guid}#subject=${encodeURIComponent(subject)}`
export const isGuidKey = (key: SchemaKey): boolean => key.startsWith('/schemas/guids/')
export const pathIn = (key: SchemaKey): string => key.replace(/#.*/, '')

/** Identifies a version of a subject. A deleted version may still have records. */
export const versionKey = (subject: string, version: number | 'latest'): SchemaKey =>
  `/subjects/${encodeURIComponent(subject)}/versions/${version}${version === 'latest' ? '' : '?deleted=true'}`
/** Only the schema of such a key can change. */
export const isLatestKey = (key: SchemaKey): boolean => key.endsWith('/versions/latest')

/** Identifies an AWS Glue schema version. It includes the topic, so that unknown versions in one topic don't block lookups for another. */
export const glueKey = (version: string, topic: string): SchemaKey => `/glue/${version}?topic=${topic}`
export const glueVersionIn = (key: SchemaKey): string => key.slice('/glue/'.length, key.indexOf('?'))

const globalIdStart = 'apicurio:/ids/globalIds/'
/** An id that is available only in Apicurio's own API. */
export const globalIdKey = (id: number, subject: string): SchemaKey =>
  `${globalIdStart}${id}#subject=${encodeURIComponent(subject)}`
export const globalIdIn = (key: SchemaKey): number | undefined =>
  key.startsWith(globalIdStart) ? Number.parseInt(key.slice(globalIdStart.length), 10) : undefined

/** Marks an Apicurio id that may also be of the other kind, because a prefix does not say whether it is a content id or a global id. */
export const eitherIdKey = (key: SchemaKey): SchemaKey => `${key}#either`
export const isEitherId = (key: SchemaKey): boolean => key.endsWith('#either')

/** The same request within a context, for subjects that are not named after the topic. */
export const keyInContext = (key: SchemaKey, context: string): SchemaKey =>
  key.replace(/\?subject=.*$/, `?subject=${encodeURIComponent(`:${context}:`)}`)
/** Returns the subject that a producer with default settings would have used; empty if the key has none. */
export const subjectIn = (key: SchemaKey): string => decodeURIComponent(/[?#]subject=([^#]*)/.exec(key)?.[1] ?? '')

/** Returns the path that lists the subjects and versions of an id. Undefined for other keys. */
export const versionsPath = (key: SchemaKey): string | undefined =>
  /^\/schemas\/ids\/\d+\?/.test(key) ? key.replace('?', '/versions?') : undefined

export const hasContexts = (key: SchemaKey): boolean => key.includes('?subject=')

/** Strips the id, which leaves the same string for all keys, or all values, of one topic. */
export const stripSchemaId = (key: SchemaKey): string => key.replace(/\/(\d+|[0-9a-f-]{36})(?=[?#]|$)/, '/')
