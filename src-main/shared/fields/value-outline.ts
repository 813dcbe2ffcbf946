// The *outline* of a JSON value lists its scalar fields, those that say most about the record first. It decides only what a list shows
// first, and never what is found, copied or exported.
import { fieldCharsMax } from '../../contract/limits.ts'
import { minifyJson, parseString } from '../json/json-scanner.ts'
import {
  type EventEnvelope,
  findEventEnvelope,
  isConnectEnvelope,
  type JsonChildren,
  type JsonPath,
  readJsonAt,
  readJsonChildren,
} from './event-envelopes.ts'

/** In the order in which they are shown. */
const fieldRoles = ['operation', 'change', 'summary', 'payload', 'metadata'] as const
type FieldRole = (typeof fieldRoles)[number]

/** What a field's content looks like, the most informative first. */
const contentKinds = ['text', 'number', 'list', 'link', 'time', 'opaque', 'empty'] as const
export type ContentKind = (typeof contentKinds)[number]

export interface OutlineField {
  readonly steps: JsonPath
  /** A string without its quotes, or other JSON as it is written. It ends in `…` if it was cut. */
  readonly text: string
  readonly role: FieldRole
  readonly kind: ContentKind
  /** How deeply the field is nested in the payload. */
  readonly level: number
  /** The word for an operation, the earlier text of a change, or the name of an attribute in a list of names and values. */
  readonly note?: string
}

export interface ValueOutline {
  readonly fields: readonly OutlineField[]
  /** The number of steps that lead to the payload. It is 0 without an envelope. */
  readonly payloadDepth: number
  /** Whether the value has further fields. */
  readonly isPartial: boolean
}

const visitedFieldsMax = 2_000
const elementsMax = 24
const depthMax = 16
const fieldsMax = 48
const outlineCharsMax = 2_400
const readableIdCharsMax = 24

const uuidPattern = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi
const timePattern = /^(?:\d{4}-\d\d-\d\d[T ]\d\d:\d\d.{0,25}|1\d{9}(?:\d{3}){0,3}(?:\.\d+)?)$/

/** Words and names in camel case have few capitals, and digits only in one place. */
function isGenerated(word: string): boolean {
  const capitalShare = word.replaceAll(/[^A-Z]/g, '').length / word.length
  const hasRandomCase = word.length >= 14 && capitalShare > 0.3 && capitalShare < 0.8
  return hasRandomCase || /^\d{15}|^(?=.*\d)(?=.*[a-f])[\da-f]{8,}$|(?:\d[a-z].*){2}/i.test(word)
}

/** Whether most of the text is a UUID, a hash, Base64 or another generated token. */
function isOpaque(text: string): boolean {
  if (text.length < 8 || /\s/.test(text)) return false
  if (/^[a-z\d+/]+==?$/i.test(text)) return true
  const rest = text.replaceAll(uuidPattern, '').replaceAll(/[a-z\d]{8,}/gi, word => (isGenerated(word) ? '' : word))
  return rest.length * 2 < text.length
}

export function classifyText(text: string): ContentKind {
  if (text === '') return 'empty'
  if (timePattern.test(text)) return 'time'
  return isOpaque(text) ? 'opaque' : 'text'
}

/** Splits `remoteIP` and `remote_ip` alike. */
const toWords = (name: string): string =>
  name
    .replaceAll(/([a-z\d])([A-Z])/g, '$1 $2')
    .replaceAll(/[^a-z\d]+/gi, ' ')
    .trim()
    .toLowerCase()

const timeName = /time|date|epoch|\b(?:ts|at|on|ms|us|ns|created|updated|modified|expires)\b/

const findName = (steps: JsonPath): string => steps.findLast(step => typeof step === 'string') ?? ''

function classifyJson(json: string, text: string, name: string): ContentKind {
  if (json === 'null' || json === '{}' || json === '[]') return 'empty'
  if (json.startsWith('[')) return 'list'
  // Webhooks have dozens of links to their API, such as `comments_url`.
  if (/^https?:\/\//.test(text) && !/^(?:url|uri|href)$/i.test(name)) return 'link'
  const kind = text.length > readableIdCharsMax && /\bid$/.test(toWords(name)) ? 'opaque' : classifyText(text)
  // Only its name tells a Unix timestamp from a large amount.
  const isAmount = kind === 'text' || (kind === 'time' && !timeName.test(toWords(name)))
  return isAmount && /^[-\d]/.test(json) ? 'number' : kind
}

/** By convention, a name that ends in one of these says what happened, or else describes only how the record was transported. */
const tellingName =
  /\b(?:event(?: code)?|type|action|method|verb|status|state|result|success|severity|level|reason|error|summary|name|title|user|instance|uri|url|path|amount|total|price)$|name$/
/** The telling names that sum a record up without any other record to compare it with, in the order in which they are shown. */
const headlineNames = {
  level: /^(?:log )?(?:level(?: ?name)?|severity(?: text)?)$/,
  message: /^(?:message|msg)$/,
  outcome: /\b(?:outcome|conclusion)$|^success$/,
  status: /\b(?:status(?: code)?|state|result)$/,
  type: /\b(?:event(?: name| code)?|action)$|^(?:(?:event|message|detail) )?type$/,
  reason: /\b(?:reason|error)$/,
}
export type Headline = keyof typeof headlineNames
export const headlines = Object.keys(headlineNames) as Headline[]

export function findHeadline({ steps, role, kind, note }: OutlineField): Headline | undefined {
  if ((role !== 'payload' && role !== 'summary') || rankKind(kind) > rankKind('text')) return undefined
  const words = toWords(note ?? findName(steps))
  // The state of an address is a region.
  if (words === 'state' && steps.some(step => /address|location|billing|shipping/i.test(String(step)))) return undefined
  return headlines.find(headline => headlineNames[headline].test(words))
}

const plumbingName =
  /\b(?:xid|lsn|offset|seq|sequence|cnt|counter|port|ip|address|addr|proto|protocol|version|size|length|hash|agent|useragent)$|\bbytes\b/
const levelsByName = 2

/** The level at which a field competes with the others. Top-level fields keep the order that their author gave them, except for plumbing. */
export function weighLevel({ steps, level, role, note }: OutlineField): number {
  const name = role === 'payload' && note !== undefined ? note : findName(steps)
  // An amount is often an object with a `value`.
  const words = toWords(name === 'value' ? findName(steps.slice(0, -1)) : name)
  if (plumbingName.test(words)) return level + levelsByName
  return tellingName.test(words) ? Math.max(0, level - levelsByName) : level
}

/** Text and numbers are equally informative. */
export const rankKind = (kind: ContentKind): number => Math.max(1, contentKinds.indexOf(kind))

/** Formats a field for a cell, which has one line. */
export const formatJsonCell = (json: string): string => parseString(json) ?? minifyJson(json)

function formatShortCell(json: string): string {
  // An escape sequence has up to six characters.
  const isLong = json.length > fieldCharsMax * 6
  const text = json.startsWith('"')
    ? (parseString(json) ?? `${json.slice(1)}…`)
    : minifyJson(json, isLong ? fieldCharsMax + 1 : undefined)
  const start = text.slice(0, fieldCharsMax + 1).replaceAll(/\s+/g, ' ')
  return text.length > fieldCharsMax ? `${start.slice(0, fieldCharsMax - 1).replace(/[\ud800-\udbff]$/, '')}…` : start
}

const startsWith = (path: JsonPath, prefix: JsonPath): boolean => prefix.every((step, index) => path[index] === step)

/** Debezium writes this for a large PostgreSQL column that an update has left alone. */
const unavailableValue = '"__debezium_unavailable_value"'

interface Visit {
  readonly steps: JsonPath
  readonly level: number
  /** The earlier JSON of this field, if the event has it. */
  readonly before: string | undefined
  readonly attributeName: string | undefined
}

class FieldCollector {
  readonly fields: OutlineField[] = []
  isPartial = false
  readonly #root: string
  readonly #envelope: EventEnvelope | undefined

  constructor(root: string, envelope: EventEnvelope | undefined) {
    this.#root = root
    this.#envelope = envelope
  }

  visit(json: string, given: Visit): void {
    const { payload = [], before: beforePath } = this.#envelope ?? {}
    const isPayload = given.steps.length === payload.length && startsWith(given.steps, payload)
    const earlier = isPayload && beforePath !== undefined ? readJsonAt(this.#root, beforePath) : undefined
    // Without an earlier row, nothing is known about what has changed.
    const visit = isPayload ? { ...given, level: -1, before: readJsonChildren(earlier) && earlier } : given
    // The earlier row is shown by its differences.
    if (!isPayload && beforePath !== undefined && startsWith(visit.steps, beforePath)) return
    const children = visit.steps.length < depthMax ? readJsonChildren(json) : undefined
    const before = this.#mayDiffer(json, visit.before) ? visit.before : undefined
    const earlierChildren = readJsonChildren(before)
    const hasSameShape = before === undefined || (earlierChildren !== undefined && haveSameShape(children, earlierChildren))
    // MassTransit lists an event's own type first, and then those that it inherits.
    const isOneField = children !== undefined && isListOfScalars(children) && this.#findRole(visit.steps) !== 'summary'
    if (children === undefined || children.size === 0 || isOneField || !hasSameShape) this.#add(json, { ...visit, before })
    else this.#visitChildren(children, earlierChildren, visit)
  }

  /** Of a field that was cut, only the members of an object can be compared. */
  #mayDiffer(json: string, before: string | undefined): boolean {
    if (before === undefined || before === json || json === unavailableValue) return false
    const isCut = this.#root.endsWith(json) || this.#root.endsWith(before)
    return !isCut || (json.startsWith('{') && before.startsWith('{') && readJsonChildren(json)?.size !== 0)
  }

  #visitChildren(children: JsonChildren, earlier: JsonChildren | undefined, parent: Visit): void {
    const isElement = typeof parent.steps.at(-1) === 'number'
    const attributeName = isElement && children.size <= 3 && children.has('value') ? readAttributeName(children) : undefined
    // A payload that is a list only wraps its elements, and an attribute's value only wraps its content.
    const isWrapper = (parent.level < 0 && children.has(0)) || (attributeName ?? parent.attributeName) !== undefined
    const level = isWrapper ? parent.level : parent.level + 1
    const isConnect = isConnectEnvelope(children)
    for (const [step, json] of children) {
      if (this.fields.length >= visitedFieldsMax || (step === elementsMax && earlier === undefined)) {
        this.isPartial = true
        return
      }
      if ((attributeName !== undefined && step !== 'value') || (isConnect && step === 'schema')) continue
      const steps = [...parent.steps, step]
      this.visit(json, { steps, level, before: earlier?.get(step), attributeName: attributeName ?? parent.attributeName })
    }
  }

  #add(json: string, { steps, level, before, attributeName }: Visit): void {
    // In a cut value, a number or literal at the end may be incomplete.
    if (json === '' || (!json.startsWith('"') && this.#root.endsWith(json) && !/[\]}]$/.test(json))) return
    const text = formatShortCell(json)
    const isChanged = before !== undefined && formatJsonCell(before) + before[0] !== formatJsonCell(json) + json[0]
    const role = isChanged ? 'change' : this.#findRole(steps)
    const note = isChanged ? formatShortCell(before) : role === 'operation' ? this.#envelope?.operation?.name : attributeName
    const kind = classifyJson(json, text, attributeName ?? findName(steps))
    this.fields.push({ steps, text, role, kind, level: Math.max(0, level), ...(note !== undefined && { note }) })
  }

  #findRole(steps: JsonPath): FieldRole {
    if (this.#envelope === undefined) return 'payload'
    const { operation, summary, payload } = this.#envelope
    if (operation !== undefined && startsWith(steps, operation.path)) return 'operation'
    if (startsWith(steps, payload)) return 'payload'
    const isFurtherElement = typeof steps.at(-1) === 'number' && steps.at(-1) !== 0
    return !isFurtherElement && summary.some(path => startsWith(steps, path)) ? 'summary' : 'metadata'
  }
}

const isListOfScalars = (children: JsonChildren): boolean => children.has(1) && readJsonChildren(children.get(0)) === undefined

/** Arrays of different lengths are compared as a whole, because their elements may have moved. */
const haveSameShape = (now: JsonChildren | undefined, earlier: JsonChildren): boolean =>
  now !== undefined && now.has(0) === earlier.has(0) && (!now.has(0) || now.size === earlier.size)

/** OpenTelemetry and others write a map as `[{"key": …, "value": …}]`, at most with a `type`. */
const readAttributeName = (members: JsonChildren): string | undefined =>
  members.size === 3 && !members.has('type')
    ? undefined
    : parseString(members.get('key') ?? members.get('name') ?? '')?.slice(0, fieldCharsMax)

/** An empty or opaque summary field says less than the payload. */
const rankRole = ({ role }: OutlineField): number => fieldRoles.indexOf(role === 'summary' ? 'payload' : role)

function sortFields(fields: readonly OutlineField[]): OutlineField[] {
  return fields
    .map(field => ({ field, level: field.role === 'summary' ? -1 : weighLevel(field) }))
    .sort((a, b) => rankRole(a.field) - rankRole(b.field) || rankKind(a.field.kind) - rankKind(b.field.kind) || a.level - b.level)
    .map(({ field }) => field)
}

/** Returns null unless the text starts an object, or an array of objects. It may be cut, but must otherwise be valid JSON. */
export function outlineValue(json: string): ValueOutline | null {
  if (!/^\s*(?:\[\s*)?\{/.test(json)) return null
  const envelope = findEventEnvelope(json)
  const collector = new FieldCollector(json, envelope)
  collector.visit(json, { steps: [], level: -1, before: undefined, attributeName: undefined })
  const ranked = sortFields(collector.fields.filter(it => it.steps.length > 0))
  let charsLeft = outlineCharsMax
  const fields = ranked.slice(0, fieldsMax).filter(({ steps, text, note = '' }) => {
    charsLeft -= steps.join().length + text.length + note.length
    return charsLeft >= 0
  })
  return { fields, payloadDepth: envelope?.payload.length ?? 0, isPartial: collector.isPartial || fields.length < ranked.length }
}

type PackedField = [steps: JsonPath, text: string, role: number, kind: number, level: number, note?: string]

/** A list may hold 100,000 rows, and one string takes far less memory than an object for each field. */
export function packOutline({ fields, payloadDepth, isPartial }: ValueOutline): string {
  const packed = fields.map(({ steps, text, role, kind, level, note }) => [
    steps,
    text,
    fieldRoles.indexOf(role),
    contentKinds.indexOf(kind),
    level,
    ...(note === undefined ? [] : [note]),
  ])
  return JSON.stringify([packed, payloadDepth, isPartial])
}

export function unpackOutline(packedOutline: string): ValueOutline {
  const [packed, payloadDepth, isPartial] = JSON.parse(packedOutline) as [PackedField[], number, boolean]
  const fields = packed.map(([steps, text, role, kind, level, note]) => ({
    steps,
    text,
    role: fieldRoles[role] as FieldRole,
    kind: contentKinds[kind] as ContentKind,
    level,
    ...(note !== undefined && { note }),
  }))
  return { fields, payloadDepth, isPartial }
}
