/**
 * Identifies a schema by the path of the request that fetches it, such as `/schemas/ids/5?subject=orders-value`. The subject is included
 * because a registry may have several contexts (namespaces), in which the same id means different schemas. A fragment, as in
 * `/schemas/guids/…#subject=orders-value`, holds information for this app and is not sent to the registry.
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
/** Returns the path to request, which is the key without its fragment. */
export const pathIn = (key: SchemaKey): string => key.replace(/#.*/, '')

/** Identifies a version of a subject. Soft-deleted versions are included, because records may still use them. */
export const versionKey = (subject: string, version: number | 'latest'): SchemaKey =>
  `/subjects/${encodeURIComponent(subject)}/versions/${version}${version === 'latest' ? '' : '?deleted=true'}`
/** Whether the key asks for the latest version. This is the only kind of key whose schema can change over time. */
export const isLatestKey = (key: SchemaKey): boolean => key.endsWith('/versions/latest')

/** Identifies an AWS Glue schema version. It includes the topic, so that unknown versions in one topic don't block lookups for another. */
export const glueKey = (version: string, topic: string): SchemaKey => `/glue/${version}?topic=${topic}`
export const glueVersionIn = (key: SchemaKey): string => key.slice('/glue/'.length, key.indexOf('?'))

const globalIdStart = 'apicurio:/ids/globalIds/'
/** Identifies a schema by Apicurio's global id, which only Apicurio's own API can look up. */
export const globalIdKey = (id: number, subject: string): SchemaKey =>
  `${globalIdStart}${id}#subject=${encodeURIComponent(subject)}`
export const globalIdIn = (key: SchemaKey): number | undefined =>
  key.startsWith(globalIdStart) ? Number.parseInt(key.slice(globalIdStart.length), 10) : undefined

/** Marks a key whose number may be Apicurio's content id or its global id. The prefix of a value does not say which kind it holds. */
export const eitherIdKey = (key: SchemaKey): SchemaKey => `${key}#either`
export const isEitherId = (key: SchemaKey): boolean => key.endsWith('#either')

/** Replaces the key's subject with a context, as in `?subject=:.staging:`. This finds ids whose subject is not named after the topic. */
export const keyInContext = (key: SchemaKey, context: string): SchemaKey =>
  key.replace(/\?subject=.*$/, `?subject=${encodeURIComponent(`:${context}:`)}`)
/** Returns the subject that a producer with default settings would have used; empty if the key has none. */
export const subjectIn = (key: SchemaKey): string => decodeURIComponent(/[?#]subject=([^#]*)/.exec(key)?.[1] ?? '')

/** Returns the path that lists the subjects and versions of an id. Undefined for other keys. */
export const versionsPath = (key: SchemaKey): string | undefined =>
  /^\/schemas\/ids\/\d+\?/.test(key) ? key.replace('?', '/versions?') : undefined

/** Whether the key has a subject parameter, so that `keyInContext` can repeat the request in other contexts. */
export const hasContexts = (key: SchemaKey): boolean => key.includes('?subject=')

/** Removes the id or GUID: `/schemas/ids/?subject=orders-value`. The result groups the lookups for one topic's keys, or for its values. */
export const stripSchemaId = (key: SchemaKey): string => key.replace(/\/(\d+|[0-9a-f-]{36})(?=[?#]|$)/, '/')
