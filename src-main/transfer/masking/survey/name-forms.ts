// Tells by its form whether a property name in plain JSON is a field name, or data such as the key of a map.
// `customerId` and `http.method` look like field names. `ada@example.com`, `4711`, `@ada` and `report.pdf` look like data.
import { splitAtHexIds } from '../pseudonyms/hex-ids.ts'
import { endingIn, findPrivacySignInName, personWords, toFieldWords } from './private-fields.ts'
import { findPrivacySignInValue, freeTextSign } from './private-values.ts'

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
  return splitAtHexIds(name) !== undefined || (sign !== undefined && sign !== freeTextSign)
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

const dataNamePatterns = [
  // Paths and URLs.
  /[/\\]/,
  // File names.
  /\.(?:pem|crt|key|pub|txt|log|md|csv|json|xml|ya?ml|html?|pdf|docx?|xlsx?|png|jpe?g|gif|mp[34]|zip|gz)$/i,
  // Ids with three or more digits (`user123`), unless the digits belong to a standard (`sha256`, `iso-8601`, `x509`).
  /(?<!\d|(?:sha|aes|iso|rfc)[-_]?|(?:^|[^a-z])x(?=509))\d{3}/i,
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

/** Whether a name has a dot, a space or the like. That fits both data (`ada.lovelace`) and field names (`http.method`, `First Name`). */
export const isCompoundName = (name: string): boolean => /.[^\p{L}\p{M}\d_$-]/u.test(name) && !namespacedName.test(name)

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

/** Whether a name ends like many field names do (`orderId`), is a MongoDB wrapper (`$oid`), or names something private (`email`). */
export const isCommonName = (name: string): boolean =>
  commonLastWords.has(findLastWord(name)) || /^\$[a-z]\w+$/.test(name) || findPrivacySignInName(`value.${name}`) !== undefined

const commonFirstWords =
  `${personWords}|first|last|middle|full|home|billing|shipping|account|order|items?|product|unit|total|event|error|request|
response|source|target|service|server|host|http|url|db|net|rpc|k8s|cloud|log|trace|span|kafka|messaging|process|thread|device|os|app|file|
browser|container|agent|peer|destination|exception|session|transaction|tenant|group|payment|invoice`.replaceAll('\n', '')
const qualifiedName = new RegExp(String.raw`^(?:${commonFirstWords})[^\p{L}]`, 'iu')

/**
 * Whether both the first and the last word of a compound name are typical of fields, as in `http.method`. The last word alone is
 * not enough, because it may also be a surname, as in `Ada Price`.
 */
export const isQualifiedName = (name: string): boolean => qualifiedName.test(name) && isCommonName(name)

/** No personal name or postal address ends in one of these words. */
const fieldEnding = /^(?:u?u?ids?|name|type|status|version|timestamp|time|date|at|url|count|amount|code|number|email|phone)$/
/** Matches `ada.name` and `example.at`. After a single dot, any word may be the end of a handle or a domain. */
const handleOrDomain = /^[^.]+\.[a-z]+$/

/** Whether a name ends in a word that only a field name would end in, as `Order Date` does. */
export const hasFieldEnding = (name: string): boolean => !handleOrDomain.test(name) && fieldEnding.test(findLastWord(name))

/** The value of such a field often names another field, as in `{"type": "card", "card": {…}}`. */
const selectorName = endingIn(
  '(?:type|object|kind|event|action|status|state|reason|interval|visibility|flow|scope|field|column|permission)s?',
)

/**
 * Whether it is harmless to keep a property name that equals a masked value of `field` in the same record. Usually it is not: in
 * `{"user": "ada", "visits": {"ada": 3}}`, the name `ada` would reveal the masked user.
 */
export function mayRepeatValue(name: string, field: string): boolean {
  const isCommonWord = findLastWord(name) === name.toLowerCase() && isCommonName(name)
  const isNameOfField = field.replace(/\[\]$/, '').endsWith(`.${name}`)
  return isCommonWord || isNameOfField || selectorName.test(toFieldWords(field))
}
