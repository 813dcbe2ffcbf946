// Creates and reads the keys under which schemas are requested and cached. A key is the path of the request that fetches the schema:
//
//   by id                     /schemas/ids/5?subject=orders-value
//   by GUID                   /schemas/guids/…#subject=orders-value
//   by version                /subjects/orders-value/versions/latest
//   by Apicurio's global id   apicurio:/ids/globalIds/5#subject=orders-value
//   by AWS Glue's version     /glue/…?topic=orders
//
// A fragment (`#…`) holds information for this app, and is not sent to the registry.

export type SchemaKey = string

/** Returns the path to request, which is the key without its fragment. */
export const toRequestPath = (key: SchemaKey): string => key.replace(/#.*/, '')

const idStart = '/schemas/ids/'

/** A registry may have several contexts (namespaces), in which the same id means different schemas. The subject selects the context. */
export const idKey = (id: number, subject: string): SchemaKey => `${idStart}${id}?subject=${encodeURIComponent(subject)}`

/** Extracts the id from a key that `idKey` created. Undefined for other keys. */
export const idIn = (key: SchemaKey): number | undefined =>
  key.startsWith(idStart) ? Number.parseInt(key.slice(idStart.length), 10) : undefined

/** For a key that `idKey` created, returns the path that lists the subjects and versions of the id. Undefined for other keys. */
export const versionsPath = (key: SchemaKey): string | undefined =>
  /^\/schemas\/ids\/\d+\?/.test(key) ? key.replace('?', '/versions?') : undefined

export const guidKey = (guid: string, subject: string): SchemaKey =>
  `/schemas/guids/${guid}#subject=${encodeURIComponent(subject)}`

export const isGuidKey = (key: SchemaKey): boolean => key.startsWith('/schemas/guids/')

/** Identifies a version of a subject. Soft-deleted versions are included, because records may still use them. */
export const versionKey = (subject: string, version: number | 'latest'): SchemaKey =>
  `/subjects/${encodeURIComponent(subject)}/versions/${version}${version === 'latest' ? '' : '?deleted=true'}`

/** Whether the key requests the latest version. This is the only kind of key whose schema can change over time. */
export const isLatestKey = (key: SchemaKey): boolean => key.endsWith('/versions/latest')

const globalIdStart = 'apicurio:/ids/globalIds/'

/** Identifies a schema by Apicurio's global id, which only Apicurio's own API can look up. */
export const globalIdKey = (id: number, subject: string): SchemaKey =>
  `${globalIdStart}${id}#subject=${encodeURIComponent(subject)}`

/** Extracts the id from a key that `globalIdKey` created. Undefined for other keys. */
export const globalIdIn = (key: SchemaKey): number | undefined =>
  key.startsWith(globalIdStart) ? Number.parseInt(key.slice(globalIdStart.length), 10) : undefined

/** Marks a key whose id is ambiguous. Apicurio has content ids and global ids, and the bytes of a record don't say which kind they are. */
export const eitherIdKey = (key: SchemaKey): SchemaKey => `${key}#either`

export const isEitherId = (key: SchemaKey): boolean => key.endsWith('#either')

/** Identifies an AWS Glue schema version. It includes the topic, so that unknown versions in one topic don't block lookups for another. */
export const glueKey = (version: string, topic: string): SchemaKey => `/glue/${version}?topic=${topic}`

/** Extracts the version from a key that `glueKey` created. */
export const glueVersionIn = (key: SchemaKey): string => key.slice('/glue/'.length, key.indexOf('?'))

/** Extracts the subject from the key's query or fragment. Empty if the key has none. */
export function subjectIn(key: SchemaKey): string {
  const encodedSubject = /[?#]subject=(?<subject>[^#]*)/.exec(key)?.groups?.subject
  return decodeURIComponent(encodedSubject ?? '')
}

/** Whether the request sends a subject, so that `keyInContext` can repeat it in other contexts. */
export const canRetryInContexts = (key: SchemaKey): boolean => key.includes('?subject=')

/** Replaces the key's subject with a context, as in `?subject=:.staging:`. This finds ids whose subject is not named after the topic. */
export const keyInContext = (key: SchemaKey, context: string): SchemaKey =>
  key.replace(/\?subject=.*$/, `?subject=${encodeURIComponent(`:${context}:`)}`)

/**
 * Removes the id or GUID, so that all lookups for the same subject give the same result.
 * Example: `/schemas/ids/5?subject=orders-value` → `/schemas/ids/?subject=orders-value`.
 */
export const stripSchemaId = (key: SchemaKey): string => key.replace(/\/(\d+|[0-9a-f-]{36})(?=[?#]|$)/, '/')
