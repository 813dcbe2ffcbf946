// Recognizes the values that are safe to keep when everything else is masked. There are four kinds:
// - Enums in text: `status: "PAID"` is kept if the field has few different values, and at least five records have this one.
// - Booleans and the enums of a schema, if their name is harmless: `active` is, but `smoker` is not.
// - Standard codes, such as `currency: "EUR"`.
// - Envelope metadata, which frameworks add to a record, such as Debezium's `op` or Spring's `__TypeId__` header.
// Before records are masked, a first pass (the survey) counts their values. A `FieldNode` is one field, with a `path` such as
// `value.order.status` and the `stats` from that pass. A *symbol* is one value of an enum, such as `PAID`.
// A field's name is split into lowercase words before it is matched, so `orderStatus` is tested as `order status`.
import type { SafeValues } from '../../../contract/views/masking.ts'
import { detachString } from '../detach-string.ts'
import type { FieldNode } from './field-node.ts'
import { safeValuesMax } from './field-stats.ts'
import { findPrivacySignInName, hasTimeName, isEnvelopeField, toWords } from './private-fields.ts'
import { findPrivacySignInValue } from './private-values.ts'

/** Statistics cannot tell an enum from a person's name that repeats, so the name of the field has to suggest one. */
const enumName =
  /\b(?:(?:status|state|type|kind|op|operation|action|level|severity|priority|currency|method|mode|phase|version|xmlns)(?: code)?|event(?: name)?)$/
/** The harmless names of booleans and schema enums. It is an allowlist, because no list of the personal ones would be complete. */
const harmlessNames =
  `active|enabled|deleted|archived|valid|verified|test|live ?mode|debug|dry run|retry|retryable|success|successful|ok|
failed|error|done|completed?|finished|final|last|more|new|default|primary|required|optional|public|private|visible|hidden|draft|locked|
read only|expired|cancell?ed|paid|refunded|captured|approved|shipped|available|in stock|gift|express|urgent|duplicate|snapshot|plan|tier|
channel|unit|result|outcome|stage|format`.replaceAll('\n', '')
/** Matches `active`, `is active`, and any name that ends in ` enabled`. */
const harmlessName = new RegExp(`^(?:(?:is|has|was) )?(?:${harmlessNames})$| enabled$`)
/** Even a boolean or an enum is private in such a field. */
const sensitiveName =
  /\b(?:auth|token|secret|session|password|gender|sex|religio|ethnic|race\b|nationality|citizen|marital|politic|criminal|medical|health|diagnos|disabilit|disease|pregnan|hiv\b|blood|transgender|orientation|cancer|diabet|smok|allerg|condition)/

/** The codes of ISO 4217, ISO 20022 and Kubernetes, by the name of their field. A rare code stays too, because the lists are public. */
const standardCodes: readonly { readonly name: RegExp; readonly codes: RegExp }[] = [
  { name: /\b(?:currency|ccy)(?: code)?$/, codes: new RegExp(`^(?:${Intl.supportedValuesOf('currency').join('|')})$`, 'i') },
  { name: /^pmt mtd$/, codes: /^(?:TRF|TRA|CHK|DD)$/ },
  { name: /^api version$/, codes: /^(?:(?:apps|batch|autoscaling|policy|[a-z.]+\.k8s\.io)\/)?v\d(?:(?:alpha|beta)\d)?$/ },
  { name: /^verb$/, codes: /^(?:get|list|watch|create|update|patch|delete|deletecollection)$/ },
  { name: /^stage$/, codes: /^(?:RequestReceived|ResponseStarted|ResponseComplete|Panic)$/ },
]

/** To count as an enum's symbol, a value must be in at least this many records. */
export const enumRepeatsMin = 5
/** A field with more different values than this is not an enum. */
export const enumSymbolsMax = 30
/** A longer value is never safe. */
export const valueCharsMax = 120

/** Such as `com.example.OrderCreated`. */
const classNamePattern = /^(?:[a-z]\w*\.){2,}[A-Z][\w$]*$/
/** Such as `application/json; charset=utf-8`. */
const mediaTypePattern = /^(?:application|text|avro)\/[a-z\d.+-]+(?:; ?charset=[\w-]+)?$/i

/** Such as `paid`, `PAID`, `Order` or `HTTPError`. */
const wordStart = '(?:[a-z]{1,20}|[A-Z]{1,20}(?![a-z])|[A-Z]{1,5}[a-z]{2,20})'
/** The rest of a camel-case word, such as `Created` in `OrderCreated`. */
const capitalizedParts = '(?:[A-Z][a-z]{1,20})*'
const versionSuffix = String.raw`(?:V?\d{1,2})?`
const shortNumber = String.raw`\d{0,5}`
/** Matches one word of a symbol, such as `paid`, `OrderCreatedV2` or `404`, but not a random token such as `x7Kq2`. */
const wordPattern = new RegExp(`^(?:${wordStart}${capitalizedParts}${versionSuffix}|${shortNumber})$`)

/** Such as `2`, `1.0.3` or `2.5.0.Final`. */
const versionPattern = /^\d{1,3}(?:\.\d{1,2}){0,2}(?:\.[A-Z][a-z]+\d?)?$/

/** Whether a text has the form of an enum's symbol: a version, or words joined by punctuation. */
function isSymbol(text: string): boolean {
  if (versionPattern.test(text)) return true
  const consistsOfWords = /^[A-Za-z]/.test(text) && text.split(/[-_.:/+$]/).every(word => wordPattern.test(word))
  if (!consistsOfWords) return false
  const looksPrivate = findPrivacySignInValue(text) !== undefined
  return !looksPrivate
}

/** A state such as Ohio or OH may be part of an address. */
function mayBeAddressState(path: string, text: string): boolean {
  const looksLikeStateName = /^[A-Z](?:[A-Z]|[a-z]+)$/.test(text)
  return looksLikeStateName && /state(?:_?code)?$/i.test(path)
}

const isTypeName = (text: string): boolean => mediaTypePattern.test(text) || (classNamePattern.test(text) && isSymbol(text))

/** The headers in which a dead-letter record names the partition and offset of its original. */
const positionHeaderPath = /^header\..*(?:partition|offset)$/

/** What the path of a field says about keeping its values, and which values it has had. */
interface FieldProfile {
  /** The standard codes for a field of this name. */
  readonly codes: RegExp | undefined
  readonly isEnvelope: boolean
  /** Whether texts in this field may be kept as the symbols of an enum, provided that they repeat. */
  readonly mayBeEnum: boolean
  /** Whether booleans, and the symbols of an enum that a schema declares, are kept in this field. */
  readonly isSafeEnumOrBoolean: boolean
  /** For each value, how many records have it. `lastRecord` is the number of the last of them, so that none is counted twice. */
  readonly counts: Map<string, { records: number; lastRecord: number }>
}

/** Decides which values of a topic the option `--keep-safe` leaves unmasked, and which fields the `mask` command suggests keeping. */
export class SafeFields {
  readonly #profilesByPath = new Map<string, FieldProfile>()

  /** Counts a value during the survey, and notes it in the field's statistics if it looks safe. `recordNumber` identifies its record. */
  count(node: FieldNode, text: string, recordNumber: number): void {
    if (!this.mayHaveSafeValues(node)) return
    this.#countRecord(node, text, recordNumber)
    if (!node.stats.safeValues.has(text) && this.isSafeValue(node, text)) node.stats.addSafeValue(text)
  }

  /** Like `count`, for a boolean or for the symbol of an enum that a schema declares. These are safe however rare they are. */
  countEnumOrBoolean(node: FieldNode, text: string): void {
    if (this.keepsEnumOrBoolean(node)) node.stats.addSafeValue(text)
  }

  /** Lists the safe values of each field for the user to review. Fields for which the user has a masking rule are left out. */
  listValues(root: FieldNode): SafeValues[] {
    const byField = new Map<string, Set<string>>()
    for (const node of root.descendants()) {
      if (node.rule !== undefined) continue
      const hasSafeEnumsOrBooleans = this.keepsEnumOrBoolean(node) && node.stats.enumsAndBooleans > 0
      // Other values are checked again, because the field may since have turned out to have too many for an enum.
      const values = [...node.stats.safeValues].filter(text => hasSafeEnumsOrBooleans || this.isSafeValue(node, text))
      // Several nodes can have the same path, so their values are merged.
      if (values.length > 0) byField.set(node.path, new Set([...(byField.get(node.path) ?? []), ...values]))
    }
    return Array.from(byField, ([field, values]) => ({
      field,
      values: [...values].slice(0, safeValuesMax).sort(),
      hasMore: values.size > safeValuesMax,
    }))
  }

  /** Notes that one more record has this value, as long as the field may still turn out to be an enum. */
  #countRecord(node: FieldNode, text: string, recordNumber: number): void {
    const { mayBeEnum, counts } = this.#getProfile(node)
    const isEnumCandidate = mayBeEnum && !node.isMapKey && counts.size <= enumSymbolsMax
    if (!isEnumCandidate) return
    const count = counts.get(text)
    if (count === undefined) {
      // To save memory, a long value is truncated. One extra character remains, so that it is still too long to be safe.
      const storedText = detachString(text.slice(0, valueCharsMax + 1))
      counts.set(storedText, { records: 1, lastRecord: recordNumber })
    } else if (count.lastRecord !== recordNumber) {
      count.records += 1
      count.lastRecord = recordNumber
    }
  }

  /** Judges only by the name of the field, so that the values of other fields need not be decoded. */
  mayHaveSafeValues(node: FieldNode): boolean {
    const { codes, mayBeEnum, isSafeEnumOrBoolean } = this.#getProfile(node)
    return mayBeEnum || isSafeEnumOrBoolean || codes !== undefined
  }

  /** Whether the field's booleans, and the symbols of an enum that its schema declares, are safe to keep. */
  keepsEnumOrBoolean(node: FieldNode): boolean {
    return this.#getProfile(node).isSafeEnumOrBoolean
  }

  /** Whether this value of the field is safe to keep, judging by the counts so far. */
  isSafeValue(node: FieldNode, text: string): boolean {
    if (node.isMapKey || text.length > valueCharsMax) return false
    if (text === 'true' || text === 'false') return this.keepsEnumOrBoolean(node)
    if (mayBeAddressState(node.path, text)) return false
    const profile = this.#getProfile(node)
    if (profile.codes?.test(text) === true) return true
    return profile.mayBeEnum && this.#isSafeSymbol(node, text, profile)
  }

  /** Decides about a value of a field that is named like an enum, or is envelope metadata. */
  #isSafeSymbol(node: FieldNode, text: string, profile: FieldProfile): boolean {
    // Debezium puts its metadata into `value.source`. In other records, a field with that name may hold anything.
    if (node.path.startsWith('value.source.') && !this.#hasSeenDebeziumConnector()) return false
    // Class names, media types, partitions and offsets say nothing about a person, so even a rare one is safe.
    if (profile.isEnvelope && isTypeName(text)) return true
    if (profile.isEnvelope && positionHeaderPath.test(node.path)) return /^\d{1,12}$/.test(text)
    return isFrequentSymbol(text, profile)
  }

  /** Debezium is recognized by its field `source.connector`. A field has a profile as soon as its first value has been counted. */
  #hasSeenDebeziumConnector(): boolean {
    return this.#profilesByPath.has('value.source.connector')
  }

  /** Returns the end of the sentence "… looks safe to keep because …", or null if the field does not look safe. */
  explain(node: FieldNode): string | null {
    const { enumsAndBooleans: enumOrBooleanCount, values: otherValueCount, examples } = node.stats
    if (otherValueCount === 0) {
      const hasSafeEnumsOrBooleans = enumOrBooleanCount > 0 && this.keepsEnumOrBoolean(node)
      return hasSafeEnumsOrBooleans ? 'it is a boolean or an enum' : null
    }
    const { isEnvelope, counts } = this.#getProfile(node)
    const hasSafeValue = [...examples, ...counts.keys()].some(text => this.isSafeValue(node, text))
    if (!hasSafeValue) return null
    return isEnvelope ? 'it is envelope metadata' : 'it looks like an enum'
  }

  #getProfile({ path }: FieldNode): FieldProfile {
    const cachedProfile = this.#profilesByPath.get(path)
    if (cachedProfile !== undefined) return cachedProfile
    const profile = createProfile(path)
    this.#profilesByPath.set(path, profile)
    return profile
  }
}

function isFrequentSymbol(text: string, { counts }: FieldProfile): boolean {
  const records = counts.get(text)?.records ?? 0
  return counts.size <= enumSymbolsMax && records >= enumRepeatsMin && isSymbol(text)
}

function createProfile(path: string): FieldProfile {
  // Times are never kept: comparing one with the masked times would reveal by how much those were shifted.
  // A name such as `timestamp-type` only describes a time.
  const isTime = hasTimeName(path) && !path.endsWith('type')
  const isEnvelope = isEnvelopeField(path) && !isTime
  const isPrivate = sensitiveName.test(toWords(path)) || findPrivacySignInName(path) !== undefined
  if (isPrivate) return { codes: undefined, isEnvelope, mayBeEnum: false, isSafeEnumOrBoolean: false, counts: new Map() }
  const name = toWords(path.slice(path.lastIndexOf('.') + 1))
  const codes = standardCodes.find(entry => entry.name.test(name))?.codes
  const mayBeEnum = isEnvelope || enumName.test(name)
  return { codes, isEnvelope, mayBeEnum, isSafeEnumOrBoolean: mayBeEnum || harmlessName.test(name), counts: new Map() }
}
