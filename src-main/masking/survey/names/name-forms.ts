// Masking keeps the names of fields, but a property name in plain JSON can also be private data, such as the key of a map. This file has
// the tests that tell the two apart by their form.
// `customerId` and `http.method` look like field names. `ada@example.com`, `4711`, `@ada` and `report.pdf` look like data.
import { splitAtHexIds } from '../../pseudonyms/hex-ids.ts'
import { endingIn, findPrivacySignInName, personWords, toFieldWords } from '../private-fields.ts'
import { findPrivacySignInValue, freeTextSign } from '../private-values.ts'

const emailAddressName = /.@/u
const nameWithoutLetters = /^\P{L}*$/u
/** At least 16 hex digits or hyphens, including a decimal digit. */
const hashName = /^(?=.*\d)[\da-f-]{16,}$/iu
/** GitHub's `+1` and `-1`, and the `$` and `_` of converted XML. */
const symbolicFieldName = /^(?:[+-]1|[$_])$/

/** Whether a name is an email address, a hash, or has no letters. */
export function isClearlyData(name: string): boolean {
  const hasFormOfData = emailAddressName.test(name) || nameWithoutLetters.test(name) || hashName.test(name)
  return hasFormOfData && !symbolicFieldName.test(name)
}

/** Whether a name is data however many records have it: an email address, a UUID, a hash, or a number that looks private. */
export function isPrivateName(name: string): boolean {
  // A sign is a pattern that suggests private data. Merely looking like free text is not enough here.
  const sign = findPrivacySignInValue(name)
  const looksPrivate = sign !== undefined && sign !== freeTextSign
  const containsUuidOrHash = splitAtHexIds(name) !== undefined
  return containsUuidOrHash || looksPrivate
}

/** The keywords of JSON-LD, OData, Logstash, Serilog and converted XML, such as `@type`. */
const atOrHashKeyword =
  /^[@#](?:id|type|context|graph|value|language|class|timestamp|version|metadata|odata\.\w+|xmlns|text|[tmlx]|mt)$/

/** The keywords that start with a dollar sign. */
const dollarKeywords = [
  // Common fields, with an optional prefix, as in analytics events: `$oid`, `$current_url`.
  /^\$(?:\w+_)?(?:o?id|uuid|type|date|time|timestamp|url|name|version)$/,
  // MongoDB's types: `$numberLong`.
  /^\$(?:number[A-Z]\w+|binary|regex|regularExpression|options|m(?:in|ax)Key|code|db)$/,
  // MongoDB's operators: `$set`, `$gte`.
  /^\$(?:v|(?:un)?set|inc|push|pull|and|or|in|eq|ne|[gl]te?)$/,
  // JSON Schema and Json.NET: `$ref`, `$values`.
  /^\$(?:ref|schema|defs|comment|values?)$/,
]

/** Whether a name is a handle or a channel, such as `@ada`, `#general` or `$ada`, rather than a keyword. */
function isHandle(name: string): boolean {
  if (/^[@#]/.test(name)) return !atOrHashKeyword.test(name)
  return /^\$./.test(name) && !dollarKeywords.some(pattern => pattern.test(name))
}

/** What precedes the number in the name of a standard, such as `sha256` and `iso-8601`. A lone `x` only counts in `x509`. */
const standardPrefix = '(?:sha|aes|iso|rfc)[-_]?|(?:^|[^a-z])x(?=509)'

const dataNamePatterns = [
  // Paths and URLs.
  /[/\\]/,
  // File names.
  /\.(?:pem|crt|key|pub|txt|log|md|csv|json|xml|ya?ml|html?|pdf|docx?|xlsx?|png|jpe?g|gif|mp[34]|zip|gz)$/i,
  // Ids with a number of three or more digits (`user123`), unless that number belongs to a standard.
  new RegExp(String.raw`(?<!\d|${standardPrefix})\d{3}`, 'i'),
  // Ids with letters between digits (`a1b2`).
  /\d[a-z]+\d/i,
  // Phone numbers (`+44`).
  /^\+\d\d/,
]

/** Whether a name in JSON is a handle, an address, a file name or an id. */
export const looksLikeData = (name: string): boolean =>
  isClearlyData(name) || isHandle(name) || dataNamePatterns.some(pattern => pattern.test(name))

/** Dotted names that are not data: Java classes (`com.acme.Order`), OData annotations and Matrix events (`m.room.message`). */
const namespacedName = /^(?:com|org|io|net)\.\w+\.|^(?:@odata|m\.room)\./

/** Any character, followed by one that is not a letter, an accent, a digit, `_`, `$` or `-`. */
const wordSeparator = /.[^\p{L}\p{M}\d_$-]/u

/** Whether a name has a dot, a space or the like. That fits both data (`ada.lovelace`) and field names (`http.method`, `First Name`). */
export const isCompoundName = (name: string): boolean => wordSeparator.test(name) && !namespacedName.test(name)

/** Matches the last word in camel case (`Id`), or else the last run of letters (`ID`). Any non-letters may follow. */
const lastWordPattern = /(?<word>\p{Lu}?[\p{Ll}\p{M}]+|\p{L}+)\P{L}*$/u

/** Returns `id` for `customerId`, `customer_id` and `ID2`. */
export function findLastWord(name: string): string {
  const word = lastWordPattern.exec(name)?.groups?.['word'] ?? name
  return word.toLowerCase()
}

const commonLastWords = new Set(
  `id ids key name type kind value values status state version code at time timestamp date url uri path method host port level count
  total amount price currency quantity size reason error result data title description source target number text class duration
  string int long float double boolean bytes array map items metadata enabled created updated modified changes`.split(/\s+/),
)

const mongoWrapper = /^\$[a-z]\w+$/

/** `findPrivacySignInName` takes the path of a field, so the name is treated as a top-level field of a record's value. */
const namesPrivateField = (name: string): boolean => findPrivacySignInName(`value.${name}`) !== undefined

/** Whether a name ends like many field names do (`orderId`), is a MongoDB wrapper (`$oid`), or names something private (`email`). */
export const isCommonName = (name: string): boolean =>
  commonLastWords.has(findLastWord(name)) || mongoWrapper.test(name) || namesPrivateField(name)

/** The alternatives of a regular expression. `personWords` has `customer`, `user` and the like. */
const commonFirstWords =
  `${personWords}|first|last|middle|full|home|billing|shipping|account|order|items?|product|unit|total|event|error|request|
response|source|target|service|server|host|http|url|db|net|rpc|k8s|cloud|log|trace|span|kafka|messaging|process|thread|device|os|app|file|
browser|container|agent|peer|destination|exception|session|transaction|tenant|group|payment|invoice`.replaceAll('\n', '')
const startsWithCommonWord = new RegExp(String.raw`^(?:${commonFirstWords})[^\p{L}]`, 'iu')

/**
 * Whether both the first and the last word of a compound name are typical of fields, as in `http.method`. The last word alone is
 * not enough, because it may also be a surname, as in `Ada Price`.
 */
export const isQualifiedName = (name: string): boolean => startsWithCommonWord.test(name) && isCommonName(name)

/** No personal name or postal address ends in one of these words. */
const fieldEnding = /^(?:u?u?ids?|name|type|status|version|timestamp|time|date|at|url|count|amount|code|number|email|phone)$/
/** Matches `ada.name` and `example.at`. After a single dot, any word may be the end of a handle or a domain. */
const handleOrDomain = /^[^.]+\.[a-z]+$/

/** Whether a name ends in a word that only a field name would end in, as `Order Date` does. */
export const hasFieldEnding = (name: string): boolean => !handleOrDomain.test(name) && fieldEnding.test(findLastWord(name))

/**
 * Matches the words of a field's path if the last one is `type` or the like. The value of such a field often names another field, as in
 * `{"type": "card", "card": {…}}`.
 */
const discriminatorField = endingIn(
  '(?:type|object|kind|event|action|status|state|reason|interval|visibility|flow|scope|field|column|permission)s?',
)

/**
 * Whether it is harmless to keep a property name that equals a masked value in the same record. `maskedPath` is the field of that value.
 * Usually it is not harmless: in `{"user": "ada", "visits": {"ada": 3}}`, the name `ada` would reveal the masked value of `value.user`.
 */
export function isHarmlessAsName(name: string, maskedPath: string): boolean {
  const isSingleWord = findLastWord(name) === name.toLowerCase()
  const isCommonWord = isSingleWord && isCommonName(name)
  // For example, `{"guest": "guest"}`. The path of an array's items ends in `[]`.
  const isNameOfMaskedField = maskedPath.replace(/\[\]$/, '').endsWith(`.${name}`)
  return isCommonWord || isNameOfMaskedField || discriminatorField.test(toFieldWords(maskedPath))
}
