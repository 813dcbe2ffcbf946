// Judges from a field's path alone which kinds of its values may stay unmasked. For example, `value.orderStatus` may hold an enum, the
// boolean `value.active` is harmless, and nothing in `value.health.status` is safe.
// A name is split into lowercase words before it is matched, so `orderStatus` is tested as `order status`.
import { findPrivacySignInName, hasTimeName, isEnvelopeField, toWords } from './private-fields.ts'

export interface PathSafety {
  /** Matches the standard codes for a field of this name, such as `EUR` for `currency`. Undefined if there are none. */
  readonly standardCodes: RegExp | undefined
  /** Whether the field is metadata that a framework adds to a record, such as Debezium's `op`. */
  readonly isEnvelope: boolean
  /** Whether texts in this field may be kept as the symbols of an enum, provided that they repeat. */
  readonly mayBeTextEnum: boolean
  /** Whether booleans, and the symbols of an enum that a schema declares, are kept in this field. */
  readonly keepsSchemaEnumsAndBooleans: boolean
}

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
const standardCodesByName: readonly { readonly name: RegExp; readonly codes: RegExp }[] = [
  { name: /\b(?:currency|ccy)(?: code)?$/, codes: new RegExp(`^(?:${Intl.supportedValuesOf('currency').join('|')})$`, 'i') },
  { name: /^pmt mtd$/, codes: /^(?:TRF|TRA|CHK|DD)$/ },
  { name: /^api version$/, codes: /^(?:(?:apps|batch|autoscaling|policy|[a-z.]+\.k8s\.io)\/)?v\d(?:(?:alpha|beta)\d)?$/ },
  { name: /^verb$/, codes: /^(?:get|list|watch|create|update|patch|delete|deletecollection)$/ },
  { name: /^stage$/, codes: /^(?:RequestReceived|ResponseStarted|ResponseComplete|Panic)$/ },
]

export function judgePathSafety(path: string): PathSafety {
  // Times are never kept: comparing one with the masked times would reveal by how much those were shifted.
  // A name such as `timestamp-type` only describes a time.
  const isTime = hasTimeName(path) && !path.endsWith('type')
  const isEnvelope = isEnvelopeField(path) && !isTime
  const isPrivate = sensitiveName.test(toWords(path)) || findPrivacySignInName(path) !== undefined
  if (isPrivate) return { standardCodes: undefined, isEnvelope, mayBeTextEnum: false, keepsSchemaEnumsAndBooleans: false }
  const name = toWords(path.slice(path.lastIndexOf('.') + 1))
  const standardCodes = standardCodesByName.find(entry => entry.name.test(name))?.codes
  const mayBeTextEnum = isEnvelope || enumName.test(name)
  return { standardCodes, isEnvelope, mayBeTextEnum, keepsSchemaEnumsAndBooleans: mayBeTextEnum || harmlessName.test(name) }
}
