import { secretsInside } from '../../../shared/connector-secrets.ts'
import type { PseudonymKind } from '../../../contract/views/masking.ts'
import { splitAtHexIds } from '../pseudonyms/hex-ids.ts'
import { ipv4Pattern } from '../pseudonyms/pseudonyms.ts'

/** A reason to believe that a field is private. */
export interface Sign {
  readonly kind: PseudonymKind
  /** Completes "its name suggests …" or "it holds …". */
  readonly what: string
  /** The share of a field's values that must show this sign. By default, one value is enough. */
  readonly share?: number
  /** Whether everything inside of a field with this name is private too, as in `birthDate.year`. */
  readonly coversParts?: boolean
}

const people = 'customer|user|client|patient|member|employee|person|buyer|owner|recipient|sender|contact|holder|passenger|author'
const words = (pattern: string) => new RegExp(`(?:^| )(?:${pattern})(?: \\d+)?$`)
const whole = (kind: PseudonymKind, what: string): Sign => ({ kind, what, coversParts: true })

/** Matched against the end of a path, in lower case and with spaces between its words. The first match counts. */
const names: readonly (readonly [RegExp, Sign])[] = [
  [words('e ?mails?(?: address(?:es)?)?|mail'), whole('email', 'an email address')],
  [words('(?:tele)?phones?(?: number| no)?|mobile(?: number)?|tel|fax|msisdn'), whole('phone', 'a phone number')],
  [words('ip(?: address| addr)?|mac address|remote addr|forwarded for'), whole('id', 'the address of a device')],
  [words('password|passwd|secret|credentials?|token|api ?key|authorization|cookie|pin|cvv|cvc'), whole('id', 'a secret')],
  [words('session(?: id)?'), { kind: 'id', what: 'a secret' }],
  [
    words('iban|ssn|pan|passport(?: number| no)?|(?:card|account|licen[cs]e|security) (?:number|no)|(?:tax|national) id'),
    whole('number', 'a personal number'),
  ],
  [words('birth ?(?:date|day)|date of birth|dob|born(?: on| at)?'), whole('date', 'a date of birth')],
  [words('user ?name|login'), whole('id', 'a person')],
  [
    words(`(?:first|last|middle|given|family|full|maiden|nick|sur|display|${people}) ?name|^value (?:before |after )?name`),
    whole('name', 'a name'),
  ],
  [words('name (?:first|last|middle|given|family|full)'), whole('name', 'a name')],
  [words('street(?: name)?|address(?: ?line)?|post(?:al)? ?code|zip(?: ?code)?'), whole('address', 'an address')],
  [words('lat|lon|lng|latitude|longitude|coordinates'), whole('number', 'a location')],
  [words('salary|income'), whole('number', 'an income')],
  [words('gender|sex|religion|ethnicity|race|nationality|diagnosis|disability'), whole('id', 'a sensitive attribute')],
  [words(`(?:${people})(?: ?id| number| no| key)?`), { kind: 'id', what: 'a person' }],
  [words('notes?|comments?|remarks?|message|bio|feedback'), { kind: 'text', what: 'free text' }],
]

/** Converts `value.billingAddress.zip_code` to `value billing address zip code`. */
export const toWords = (field: string): string =>
  field
    .replace(/([a-z])([A-Z\d])/g, '$1 $2')
    .toLowerCase()
    .replace(/[^a-z\d]+/g, ' ')
    .trim()

/** Judges the name of a field, and then those of the fields that contain it. */
export function signOfName(field: string): Sign | undefined {
  // MongoDB's wrappers, such as `$numberLong`, only name a type.
  const steps = field.split('.').filter(step => !step.startsWith('$'))
  for (let length = steps.length; length > 0; length -= 1) {
    const text = toWords(steps.slice(0, length).join('.'))
    const sign = names.find(([pattern]) => pattern.test(text))?.[1]
    if (sign !== undefined && (length === steps.length || sign.coversParts === true)) return sign
  }
  return undefined
}

/** Email addresses, numbers and hashes. GitHub's `+1` and `-1`, and the `$` and `_` of converted XML, are field names. */
export const isClearlyData = (name: string): boolean =>
  /.@|^\P{L}*$|^(?=.*\d)[\da-f-]{16,}$/iu.test(name) && !/^(?:[+-]1|[$_])$/.test(name)

/** Whether a name is data however many records have it: an email address, a UUID, a hash, or a number that looks private. */
export function isPrivateName(name: string): boolean {
  const sign = signOfValue(name)
  return splitAtHexIds(name) !== undefined || (sign !== undefined && sign !== freeText)
}

const dataNames = [
  // Handles and channels, but not the keywords of JSON-LD, OData, Logstash, Serilog and converted XML.
  /^[@#](?!(?:id|type|context|graph|value|language|class|timestamp|version|metadata|odata\.\w+|xmlns|text|[tmlx]|mt)$)/,
  // Handles with a dollar sign, but not the keywords of MongoDB, JSON Schema, Json.NET and analytics.
  /^\$(?!(?:(?:\w+_)?(?:o?id|uuid|type|date|time|timestamp|url|name|version)|number[A-Z]\w+|binary|regex|regularExpression|options|m(?:in|ax)Key|code|db|v|(?:un)?set|inc|push|pull|and|or|in|eq|ne|[gl]te?|ref|schema|defs|comment|values?)$)./,
  // Paths, URLs and files.
  /[/\\]|\.(?:pem|crt|key|pub|txt|log|md|csv|json|xml|ya?ml|html?|pdf|docx?|xlsx?|png|jpe?g|gif|mp[34]|zip|gz)$/i,
  // Ids have a long number that is not part of a standard's name, or digits in several places.
  /(?<!\d|(?:sha|aes|iso|rfc)[-_]?|(?:^|[^a-z])x(?=509))\d{3}|\d[a-z]+\d|^\+\d\d/i,
]

/** Whether a name in JSON is a handle, an address, a file name or an id. */
export const looksLikeData = (name: string): boolean => isClearlyData(name) || dataNames.some(pattern => pattern.test(name))

/** `ada.lovelace` and `Ada Lovelace` have the same form as `http.method` and `First Name`. Java's classes and Matrix's events are exempt. */
export const isCompoundName = (name: string): boolean =>
  /.[^\p{L}\p{M}\d_$-]/u.test(name) && !/^(?:com|org|io|net)\.\w+\.|^(?:@odata|m\.room)\./.test(name)

export const findLastWord = (name: string): string =>
  (/(\p{Lu}?[\p{Ll}\p{M}]+|\p{L}+)\P{L}*$/u.exec(name)?.[1] ?? name).toLowerCase()

const commonWords = new Set(
  `id ids key name type kind value values status state version code at time timestamp date url uri path method host port level count
  total amount price currency quantity size reason error result data title description source target number text class duration
  string int long float double boolean bytes array map items metadata enabled created updated modified changes`.split(/\s+/),
)

/** Whether a name ends like many field names do, or is one of MongoDB's wrappers. */
export const isCommonName = (name: string): boolean =>
  commonWords.has(findLastWord(name)) || /^\$[a-z]\w+$/.test(name) || signOfName(`value.${name}`) !== undefined

const qualifiers =
  `${people}|first|last|middle|full|home|billing|shipping|account|order|items?|product|unit|total|event|error|request|
response|source|target|service|server|host|http|url|db|net|rpc|k8s|cloud|log|trace|span|kafka|messaging|process|thread|device|os|app|file|
browser|container|agent|peer|destination|exception|session|transaction|tenant|group|payment|invoice`.replaceAll('\n', '')
const qualifiedName = new RegExp(String.raw`^(?:${qualifiers})[^\p{L}]`, 'iu')

/** Whether both ends of a compound name are typical of fields, as in `http.method`. Its last word alone may be a surname or `Street`. */
export const isQualifiedName = (name: string): boolean => qualifiedName.test(name) && isCommonName(name)

/** Whether a name ends in a word that ends no personal name or address. After a single dot, any word may end a handle or a domain. */
export const hasFieldEnding = (name: string): boolean =>
  !/^[^.]+\.[a-z]+$/.test(name) &&
  /^(?:u?u?ids?|name|type|status|version|timestamp|time|date|at|url|count|amount|code|number|email|phone)$/.test(
    findLastWord(name),
  )

const ownWords = (field: string): string => toWords(field.replace(/\.\$\w+$/, ''))
const idName = words(`u?u?ids?|keys?|ref|reference|code|number|no|nr|sku|account|${people}`)
const timeName = words('at|time|timestamp|ts(?: [mun]s)?|date')

const eventTimeName = words(
  'at|on|(?:time|timestamp|date|ts|epoch)(?: unix)?(?: [mun]s| millis| micros| nanos?| seconds| utc)?|created|updated|modified|expires|start|end|since|until',
)

const selectorName = words(
  '(?:type|object|kind|event|action|status|state|reason|interval|visibility|flow|scope|field|column|permission)s?',
)

/** Whether a name may equal a value of a field harmlessly: it is a common word, or selected as in `{"type": "card", "card": {…}}`. */
export const mayRepeatValue = (name: string, field: string): boolean =>
  (findLastWord(name) === name.toLowerCase() && isCommonName(name)) ||
  field.replace(/\[\]$/, '').endsWith(`.${name}`) ||
  selectorName.test(ownWords(field))

export const hasTimeName = (field: string): boolean => eventTimeName.test(ownWords(field))

/** A shift can be guessed, so a date that identifies a person must not have it. `PID-7` is the date of birth in HL7. */
export const hasBirthName = (field: string): boolean =>
  /birth|\b(?:born|dob|bday|pid 7)\b|geb[ou]|naissance|nacimiento|nascita|nascimento/.test(toWords(field))

export const hasIdName = (field: string): boolean => idName.test(ownWords(field))

/** Chooses the kind of pseudonym by the name of a field. */
export const kindOfField = (field: string): PseudonymKind =>
  signOfName(field)?.kind ?? (field.endsWith('$date') || timeName.test(ownWords(field)) ? 'date' : 'id')

const ranges: readonly (readonly [RegExp, readonly [number, number]])[] = [
  [/\.year$/i, [1_930, 2_029]],
  [/\.month$/i, [1, 12]],
  [/\.day(?:_?of_?month)?$/i, [1, 28]],
  [/\.hours?$/i, [0, 23]],
  [/\.(?:minute|second)$/i, [0, 59]],
  [/\.lat(?:itude)?$/i, [-89, 89]],
  [/\.(?:lon|lng|longitude)$/i, [-179, 179]],
]

/** The valid integers for a part of a date or a location. */
export const rangeOfField = (field: string) => ranges.find(([pattern]) => pattern.test(field))?.[1]

function hasLuhnDigit(text: string): boolean {
  const digits = Array.from(text.replace(/\D/g, ''), Number).reverse()
  return digits.reduce((sum, digit, at) => sum + (at % 2 === 0 ? digit : ((digit * 2) % 10) + (digit > 4 ? 1 : 0)), 0) % 10 === 0
}

const freeText: Sign = { kind: 'text', what: 'free text', share: 0.3 }

/** One value is enough for a distinctive pattern, while a tenth of all numbers have a valid check digit by chance. */
const contents: readonly (readonly [RegExp, Sign, confirm?: (text: string) => boolean])[] = [
  [
    /:\/\/[^\s/@:]*:\S+@|(?:passw(?:or)?d|pwd)=|PRIVATE KEY/i,
    { kind: 'text', what: 'passwords' },
    text => secretsInside(text).length > 0,
  ],
  [/^[^\s@]+@[^\s@]+\.[a-z]{2,}$/i, { kind: 'email', what: 'email addresses' }],
  [/\w(?:@|%40)[\w-]+\.[a-z]{2}/i, { kind: 'text', what: 'text with email addresses' }],
  [/^(?:\+\d|\(\d{3}\))[\d ()./-]{7,18}$/, { kind: 'phone', what: 'phone numbers' }],
  [/^[3-6](?:[ -]?\d){13,15}$/, { kind: 'number', what: 'card numbers', share: 0.5 }, hasLuhnDigit],
  [/\b[A-Z]{2}\d\d(?: ?[A-Z\d]{4}) ?\d{4}(?: ?[A-Z\d]){3,22}\b/, { kind: 'number', what: 'bank account numbers' }],
  [/^\d{3}-\d\d-\d{4}$/, { kind: 'number', what: 'social security numbers' }],
  [ipv4Pattern, { kind: 'id', what: 'IP addresses', share: 0.3 }],
  [/^(?:Bearer |Basic |eyJ[\w-]+\.)\S{8}/, { kind: 'id', what: 'tokens' }],
  [/^\d+\w? .*\b(?:street|st|road|rd|lane|avenue|ave|way|drive)\b/i, { kind: 'address', what: 'addresses', share: 0.3 }],
  [/^(?:\S+ ){5}/, freeText],
]

/** Every pattern above needs one of these, which rules out most values with a single test. */
const mayBePrivate = /[@ =%]|\d(?:\d{7}|-\d\d-|\.\d+\.)|^[+e(]/
const judgedCharsMax = 2_000

/** The same test on ASCII bytes. It errs towards true. */
export function mayHoldPrivate(bytes: Uint8Array, from: number, to: number): boolean {
  if (to - from < 6) return false
  let digits = 0
  let separators = 0
  for (let at = from; at < to; at += 1) {
    const byte = bytes[at] as number
    digits = byte >= 0x30 && byte <= 0x39 ? digits + 1 : 0
    if (byte === 0x2d || byte === 0x2e) separators += 1
    if (digits === 8 || separators === 2 || byte === 0x40 || byte === 0x20 || byte === 0x3d || byte === 0x25) return true
  }
  return bytes[from] === 0x2b || bytes[from] === 0x65 || bytes[from] === 0x28
}

export function signOfValue(value: string): Sign | undefined {
  if (value.length < 6 || !mayBePrivate.test(value)) return undefined
  const text = value.slice(0, judgedCharsMax)
  return contents.find(([pattern, , confirm]) => pattern.test(text) && confirm?.(text) !== false)?.[1]
}

/** The metadata of Debezium, CloudEvents, Spring, Kafka Connect and HL7, which applications need in order to dispatch a record. */
const envelopeFields = [
  /^value\.(?:op|ts_[mun]s|source\.(?:version|connector|name|ts_[mun]s|snapshot|db|schema|table|collection))$/,
  /^(?:value\.|header\.ce_)(?:specversion|type|datacontenttype|dataschema)$/,
  /^value\.(?:MSH-(?:9|11|12)|EVN-1|MSA-1|OBX-2)$/,
  /^header\.(?:content-?type|__(?:Key|Content)?TypeId__|spring_json_header_types(?:\..+)?)$/i,
  /^header\.kafka_(?:dlt-)?(?:original-(?:topic|partition|offset|timestamp|timestamp-type|consumer-group)|exception(?:-cause)?-fqcn)$/,
  /^header\.__connect\.errors\.(?:topic|partition|offset|connector\.name|task\.id|stage|class\.name|exception\.class\.name)$/,
]

export const isEnvelopeField = (field: string): boolean => envelopeFields.some(pattern => pattern.test(field))
