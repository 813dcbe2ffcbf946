// The fields of a row's value and headers, from which automatic columns and previews are made.
import { formatPath, tryParsePath } from '../../../../../src-main/contract/fields/field-path.ts'
import type { RecordRow } from '../../../../../src-main/contract/views/records.ts'
import {
  isConnectEnvelope,
  type JsonPath,
  readJsonAt,
  readJsonChildren,
} from '../../../../../src-main/shared/fields/event-envelopes.ts'
import {
  classifyText,
  findHeadline,
  formatJsonCell,
  type Headline,
  type OutlineField,
  outlineValue,
  unpackOutline,
  type ValueOutline,
} from '../../../../../src-main/shared/fields/value-outline.ts'
import { isJson, splitChildren } from '../../../../../src-main/shared/json/json-scanner.ts'

export interface RowField extends OutlineField {
  /** As a column path, such as `data.customer.name` or `header:ce_type`. */
  readonly path: string
  /** The end of the path that is enough to recognize the field, such as `customer.name`. */
  readonly label: string
  /** Set if the field sums the record up. Only a log record, which has both, has a `level` and a `message`. */
  readonly headline?: Headline | undefined
}

export interface RowFields {
  /** In the order of the outline. Null if the value has none. */
  readonly value: readonly RowField[] | null
  readonly headers: readonly RowField[]
  readonly byPath: ReadonlyMap<string, RowField>
  readonly isPartial: boolean
  /** Whether the top-level fields are known to be the payload's, rather than those of an unknown envelope. */
  readonly hasKnownPayload: boolean
}

/** Parsed fields take more memory than their rows, which Live keeps long after showing them. So the whole cache is discarded regularly. */
let fieldsCache = new WeakMap<RecordRow, RowFields>()
let cacheExpiresAtMs = 0
const cacheLifetimeMs = 30_000

export function readRowFields(row: RecordRow): RowFields {
  const cached = fieldsCache.get(row)
  if (cached !== undefined) return cached
  if (performance.now() > cacheExpiresAtMs) {
    fieldsCache = new WeakMap()
    cacheExpiresAtMs = performance.now() + cacheLifetimeMs
  }
  const outline = readOutline(row)
  const value = outline && labelFields(outline)
  const headers = listHeaderFields(row)
  const fields = {
    value,
    headers,
    byPath: new Map([...(value ?? []), ...headers.toReversed()].map(field => [field.path, field])),
    isPartial: outline?.isPartial === true,
    hasKnownPayload: outline !== null && (outline.payloadDepth > 0 || outline.fields.every(it => it.steps.length === 1)),
  }
  fieldsCache.set(row, fields)
  return fields
}

/** Returns the value's text if it is JSON, or the beginning of JSON. */
function readJson({ value, damage }: RecordRow): string | undefined {
  // `poison` has a `charIndex` for a syntax error.
  if (value === null || damage !== undefined || value.poison?.charIndex !== undefined) return undefined
  return /^\s*[{[]/.test(value.text) && (value.truncated || isJson(value.text)) ? value.text : undefined
}

function readOutline(row: RecordRow): ValueOutline | null {
  const json = readJson(row)
  if (json === undefined) return null
  if (row.outline !== undefined) return unpackOutline(row.outline)
  const outline = outlineValue(json)
  return outline && { ...outline, isPartial: outline.isPartial || row.value?.truncated === true }
}

/** Without their parent's, these names say little, or read like a built-in column. */
const genericName = /^(?:.{1,2}|key|partition|offset|size|name|type|kind|code|text|value|string|int|long|double|\w+Value|\$\w+)$/

function labelFields({ fields, payloadDepth }: ValueOutline): RowField[] {
  const listNames = ({ steps, role }: OutlineField) => {
    const inPayload = (role === 'payload' || role === 'change') && steps.length > payloadDepth
    return steps.slice(inPayload ? payloadDepth : 0).filter(step => typeof step === 'string')
  }
  const namePaths = [...new Set(fields.filter(it => it.role !== 'metadata').map(it => `.${listNames(it).join('.')}`))]
  const rowHeadlines = listHeadlines(fields)
  return fields.map((field, index) => {
    const names = listNames(field)
    const isAmbiguous = (count: number) => {
      const ending = `.${names.slice(-count).join('.')}`
      return namePaths.filter(path => path.endsWith(ending)).length > (field.role === 'metadata' ? 0 : 1)
    }
    let count = field.role !== 'operation' && field.role !== 'summary' && genericName.test(names.at(-1) ?? '') ? 2 : 1
    while (count < names.length && isAmbiguous(count)) count += 1
    return {
      ...field,
      path: formatPath(field.steps),
      headline: rowHeadlines[index],
      label: isAttribute(field)
        ? `${field.role === 'metadata' ? `${names[0]}.` : ''}${field.note}`
        : names.slice(-count).join('.'),
    }
  })
}

export const isLogPart = (headline: Headline | undefined): boolean => headline === 'level' || headline === 'message'

const levelWord = /^(?:trace|debug|info|normal|notice|warn(?:ing)?|error|fatal|critical)$/i

/** Of several fields with the same headline, the outermost has it. */
function listHeadlines(fields: readonly OutlineField[]): (Headline | undefined)[] {
  const named = fields.map(findHeadline)
  // Beside a message, a type such as `Warning` is only its level, and does not say what happened.
  const needsMessage = named.includes('message') && !named.some(it => it === 'level' || it === 'status' || it === 'outcome')
  const found = fields.map((field, index) =>
    needsMessage && named[index] === 'type' && field.level === 0 && levelWord.test(field.text) ? 'level' : named[index],
  )
  const isLog = found.includes('level') && found.includes('message')
  const isOutermost = ({ level }: OutlineField, index: number) =>
    fields.every((other, at) => found[at] !== found[index] || other.level > level || (other.level === level && at >= index))
  return fields.map((field, index) => {
    const headline = found[index]
    return headline !== undefined && (isLog || !isLogPart(headline)) && isOutermost(field, index) ? headline : undefined
  })
}

/** An attribute's path has an index, so in another record it may lead to another attribute. */
export const isAttribute = ({ role, note }: OutlineField): boolean =>
  note !== undefined && role !== 'change' && role !== 'operation'

const headerPrefix = 'header:'
/** CloudEvents' binary mode names `ce_type` and `ce_subject`. The others are conventions, such as `eventType` and Spring's `__TypeId__`. */
const summaryHeader = /^ce[_-]subject$|(?<!content[-_.]?)type(?:id__)?$|^(?:x-)?(?:\w+-)?event(?:[-_.]?name)?$/i
const metadataHeader = /^ce[_-](?:specversion|id|time|datacontenttype|dataschema)$|^content-type$/i

function listHeaderFields({ headers }: RecordRow): RowField[] {
  return headers.map(({ name, value }) => {
    const text = value?.text ?? ''
    const role = summaryHeader.test(name) ? 'summary' : metadataHeader.test(name) ? 'metadata' : 'payload'
    return { path: headerPrefix + name, label: name, steps: [], text, role, kind: classifyText(text), level: 0 }
  })
}

export const isHeaderPath = (path: string): boolean => path.startsWith(headerPrefix)

/** Shown in a cell whose field may lie beyond the loaded part of the record. */
const unknownCellText = '…'

/** Returns the text of a field's cell, or null if the record lacks the field. It is complete unless the row is truncated. */
export function readCellText(row: RecordRow, path: string): string | null {
  const { byPath, isPartial } = readRowFields(row)
  const field = byPath.get(path)
  if (isHeaderPath(path)) return field?.text ?? (row.headerCount > row.headers.length ? unknownCellText : null)
  // An outline collapses white space, and cuts long texts.
  if (field !== undefined && !/[ …]/.test(field.text)) return field.text
  const json = readJson(row)
  const steps = tryParsePath(path)
  if (json === undefined || typeof steps === 'number') return null
  if (row.value?.truncated !== true) {
    const token = readJsonAt(json, steps as JsonPath)
    return token === undefined ? null : formatJsonCell(token)
  }
  if (field !== undefined && row.outline !== undefined) return field.text
  const topLevelToken = steps.length === 1 ? splitChildren(json).get(String(steps[0])) : undefined
  if (topLevelToken !== undefined) return formatJsonCell(topLevelToken)
  const mayHaveField = isPartial || [...byPath.keys()].some(other => isInside(other, path))
  return field?.text ?? (mayHaveField ? unknownCellText : null)
}

/** Whether a path is the other one, or leads into it. */
export const isInside = (path: string, parent: string): boolean =>
  path.startsWith(parent) && /^(?:$|[.[])/.test(path.slice(parent.length, parent.length + 1))

/** The JSON of the value's members, as far as its preview has them. This costs a tenth of an outline, so it suits checks of every row. */
export function readMembers(row: RecordRow): ReadonlyMap<string, string> | undefined {
  const json = readJson(row)
  return json?.trimStart().startsWith('{') === true ? splitChildren(json) : undefined
}

/** Lists the paths and texts of all fields. Undefined unless they can show the whole value. */
export function listPlainFields(row: RecordRow): readonly Pick<RowField, 'path' | 'text'>[] | undefined {
  if (row.value?.truncated !== false) return undefined
  const members = [...(readMembers(row) ?? [])]
  if (members.length > 0 && members.every(([, token]) => !/^"?[{[]/.test(token)))
    return members.map(([name, token]) => ({ path: formatPath([name]), text: formatJsonCell(token) }))
  const { value, isPartial } = readRowFields(row)
  return value === null || isPartial || hasChanges(row) ? undefined : value
}

export const hasChanges = (row: RecordRow): boolean => readRowFields(row).value?.some(it => it.role === 'change') === true

/** The key without Kafka Connect's envelope. */
export function readKeyText({ key }: RecordRow): string | undefined {
  const members = key?.text.startsWith('{"schema"') === true && !key.truncated ? readJsonChildren(key.text) : undefined
  return members !== undefined && isConnectEnvelope(members) ? formatJsonCell(members.get('payload') ?? '') : key?.text
}

/** Whether the key is this text, or an object with only this text. */
export function repeatsKey(row: RecordRow, text: string): boolean {
  const key = readKeyText(row)
  if (key === text) return true
  const members = key?.startsWith('{') === true && key.includes(text) ? readJsonChildren(key) : undefined
  return members?.size === 1 && [...members.values()].some(token => formatJsonCell(token) === text)
}
