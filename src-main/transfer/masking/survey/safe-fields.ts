// Recognizes the values that are safe to keep, such as enums, standard codes and envelope metadata.
import type { SafeValues } from '../../../contract/views/masking.ts'
import { detachString } from '../detach-string.ts'
import type { FieldNode } from './field-node.ts'
import { safeValuesMax } from './field-stats.ts'
import { findSignInName, hasTimeName, isEnvelopeField, toWords } from './private-fields.ts'
import { findSignInValue } from './private-values.ts'

/** Statistics cannot tell an enum from a person's name that repeats, so the name of the field has to suggest one. */
const enumName =
  /\b(?:(?:status|state|type|kind|op|operation|action|level|severity|priority|currency|method|mode|phase|version|xmlns)(?: code)?|event(?: name)?)$/
/** Any other boolean or symbol of a schema may describe a person, as `smoker` does, and no list of such names is complete. */
const choiceNames =
  `active|enabled|deleted|archived|valid|verified|test|live ?mode|debug|dry run|retry|retryable|success|successful|ok|
failed|error|done|completed?|finished|final|last|more|new|default|primary|required|optional|public|private|visible|hidden|draft|locked|
read only|expired|cancell?ed|paid|refunded|captured|approved|shipped|available|in stock|gift|express|urgent|duplicate|snapshot|plan|tier|
channel|unit|result|outcome|stage|format`.replaceAll('\n', '')
const choiceName = new RegExp(`^(?:(?:is|has|was) )?(?:${choiceNames})$| enabled$`)
/** Even a boolean or an enum is private in such a field. */
const sensitiveName =
  /\b(?:auth|token|secret|session|password|gender|sex|religio|ethnic|race\b|nationality|citizen|marital|politic|criminal|medical|health|diagnos|disabilit|disease|pregnan|hiv\b|blood|transgender|orientation|cancer|diabet|smok|allerg|condition)/

/** The codes of ISO 4217, ISO 20022 and Kubernetes, by the name of their field. A rare code stays too, because the lists are public. */
const standardCodes: readonly (readonly [name: RegExp, codes: RegExp])[] = [
  [/\b(?:currency|ccy)(?: code)?$/, new RegExp(`^(?:${Intl.supportedValuesOf('currency').join('|')})$`, 'i')],
  [/^pmt mtd$/, /^(?:TRF|TRA|CHK|DD)$/],
  [/^api version$/, /^(?:(?:apps|batch|autoscaling|policy|[a-z.]+\.k8s\.io)\/)?v\d(?:(?:alpha|beta)\d)?$/],
  [/^verb$/, /^(?:get|list|watch|create|update|patch|delete|deletecollection)$/],
  [/^stage$/, /^(?:RequestReceived|ResponseStarted|ResponseComplete|Panic)$/],
]

/** A value must be in this many records, and its field may have this many different values. */
const repeatsMin = 5
const valuesMax = 30
const valueCharsMax = 120

const classNamePattern = /^(?:[a-z]\w*\.){2,}[A-Z][\w$]*$/
const mediaTypePattern = /^(?:application|text|avro)\/[a-z\d.+-]+(?:; ?charset=[\w-]+)?$/i
/** Tokens mix cases and digits in ways that words don't. */
const wordPattern = /^(?:(?:[a-z]{1,20}|[A-Z]{1,20}(?![a-z])|[A-Z]{1,5}[a-z]{2,20})(?:[A-Z][a-z]{1,20})*(?:V?\d{1,2})?|\d{0,5})$/

/** Such as `2`, `1.0.3` or `2.5.0.Final`. */
const versionPattern = /^\d{1,3}(?:\.\d{1,2}){0,2}(?:\.[A-Z][a-z]+\d?)?$/
/** Such as `PAID`, `NOT FOUND` or `in_progress`. */
const enumColumnValue = /^(?:[A-Z][A-Z_ -]*|[A-Za-z][A-Za-z_-]*)$/

/** Whether a text has the form of an enum's symbol: a version, or words joined by punctuation. */
function isSymbol(text: string): boolean {
  if (versionPattern.test(text)) return true
  const consistsOfWords = /^[A-Za-z]/.test(text) && text.split(/[-_.:/+$]/).every(word => wordPattern.test(word))
  return consistsOfWords && findSignInValue(text) === undefined
}

/** A state such as Ohio or OH may be part of an address. */
const mayBeAddressState = (path: string, text: string): boolean =>
  /^[A-Z](?:[A-Z]|[a-z]+)$/.test(text) && /state(?:_?code)?$/i.test(path)

const isTypeName = (text: string): boolean => mediaTypePattern.test(text) || (classNamePattern.test(text) && isSymbol(text))

/** Finds the columns that look like enums. They may just as well hold surnames, so they are only suggested. */
export class EnumColumns {
  readonly #counts = new Map<FieldNode, Map<string, number>>()

  count(node: FieldNode, text: string): void {
    if (!node.name.startsWith('column') || node.rule !== undefined || text.length > valueCharsMax) return
    const counts = this.#counts.get(node) ?? new Map<string, number>()
    if (counts.size > valuesMax) return
    counts.set(detachString(text), (counts.get(text) ?? 0) + 1)
    this.#counts.set(node, counts)
  }

  /** One rare value rules a column out: it may be a name that a stray delimiter has moved there. */
  has(node: FieldNode): boolean {
    if (!/^value\.column\d+$/.test(node.path)) return false
    const counts = [...(this.#counts.get(node) ?? [])]
    const countedValues = counts.reduce((sum, [, count]) => sum + count, 0)
    return (
      countedValues === node.stats.values && counts.every(([text, count]) => count >= repeatsMin && enumColumnValue.test(text))
    )
  }
}

/** What the path of a field says about keeping its values, and which values it has had. */
interface Candidate {
  /** The standard codes for a field of this name. */
  readonly codes: RegExp | undefined
  readonly isEnvelope: boolean
  readonly mayBeEnum: boolean
  readonly isSafeChoice: boolean
  /** For each value, the number of records that have it and the last of them. */
  readonly counts: Map<string, { records: number; last: number }>
}

/** Decides which values of a topic `--keep-safe` keeps, and which fields `mask` suggests. */
export class SafeFields {
  readonly #byPath = new Map<string, Candidate>()

  count(node: FieldNode, text: string, record: number): void {
    if (!this.mayKeep(node)) return
    this.#countRecord(node, text, record)
    if (!node.stats.safeValues.has(text) && this.keeps(node, text)) node.stats.addSafeValue(text)
  }

  countChoice(node: FieldNode, text: string): void {
    if (this.keepsChoice(node)) node.stats.addSafeValue(text)
  }

  /** Lists the surveyed values that stay because of a guess, and not because of a rule. */
  listValues(root: FieldNode): SafeValues[] {
    const byField = new Map<string, Set<string>>()
    for (const node of root.descendants()) {
      if (node.rule !== undefined) continue
      // A field may have turned out to have too many values.
      const staysAsChoice = this.keepsChoice(node) && node.stats.choices > 0
      const values = [...node.stats.safeValues].filter(text => staysAsChoice || this.keeps(node, text))
      if (values.length > 0) byField.set(node.path, new Set([...(byField.get(node.path) ?? []), ...values]))
    }
    return Array.from(byField, ([field, values]) => ({
      field,
      values: [...values].slice(0, safeValuesMax).sort(),
      hasMore: values.size > safeValuesMax,
    }))
  }

  #countRecord(node: FieldNode, text: string, record: number): void {
    const { mayBeEnum, counts } = this.#describe(node)
    if (!mayBeEnum || node.isEntryKey || counts.size > valuesMax) return
    const count = counts.get(text)
    if (count === undefined) {
      counts.set(detachString(text.slice(0, valueCharsMax + 1)), { records: 1, last: record })
    } else if (count.last !== record) {
      count.records += 1
      count.last = record
    }
  }

  /** False if no value of the field is counted or kept. */
  mayKeep(node: FieldNode): boolean {
    const { codes, mayBeEnum, isSafeChoice } = this.#describe(node)
    return mayBeEnum || isSafeChoice || codes !== undefined
  }

  /** Whether a boolean, or a symbol that a schema lists, is safe. */
  keepsChoice(node: FieldNode): boolean {
    return this.#describe(node).isSafeChoice
  }

  keeps(node: FieldNode, text: string): boolean {
    if (node.isEntryKey || text.length > valueCharsMax) return false
    if (text === 'true' || text === 'false') return this.keepsChoice(node)
    if (mayBeAddressState(node.path, text)) return false
    const { codes, isEnvelope, mayBeEnum, counts } = this.#describe(node)
    if (codes?.test(text) === true) return true
    if (!mayBeEnum) return false
    // `source` is metadata only in a record of Debezium, which names its connector there.
    if (node.path.startsWith('value.source.') && !this.#byPath.has('value.source.connector')) return false
    // Types and positions describe the record instead of its subject, so a rare one is safe too.
    if (isEnvelope && isTypeName(text)) return true
    if (isEnvelope && /^header\..*(?:partition|offset)$/.test(node.path)) return /^\d{1,12}$/.test(text)
    const records = counts.get(text)?.records ?? 0
    return counts.size <= valuesMax && records >= repeatsMin && isSymbol(text)
  }

  /** Completes "looks safe to keep because …". */
  explain(node: FieldNode): string | null {
    const { values, choices, examples } = node.stats
    if (values === 0) return choices > 0 && this.keepsChoice(node) ? 'it is a boolean or an enum' : null
    const { isEnvelope, counts } = this.#describe(node)
    if (![...examples, ...counts.keys()].some(text => this.keeps(node, text))) return null
    return isEnvelope ? 'it is envelope metadata' : 'it looks like an enum'
  }

  #describe({ path }: FieldNode): Candidate {
    const known = this.#byPath.get(path)
    if (known !== undefined) return known
    const candidate = createCandidate(path)
    this.#byPath.set(path, candidate)
    return candidate
  }
}

function createCandidate(path: string): Candidate {
  // A time that stayed would give the shift of all others away.
  const isTime = hasTimeName(path) && !path.endsWith('type')
  const isEnvelope = isEnvelopeField(path) && !isTime
  const isPrivate = sensitiveName.test(toWords(path)) || findSignInName(path) !== undefined
  if (isPrivate) return { codes: undefined, isEnvelope, mayBeEnum: false, isSafeChoice: false, counts: new Map() }
  const name = toWords(path.slice(path.lastIndexOf('.') + 1))
  const codes = standardCodes.find(([pattern]) => pattern.test(name))?.[1]
  const mayBeEnum = isEnvelope || enumName.test(name)
  return { codes, isEnvelope, mayBeEnum, isSafeChoice: mayBeEnum || choiceName.test(name), counts: new Map() }
}
