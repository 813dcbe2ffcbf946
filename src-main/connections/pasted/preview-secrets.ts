// A user can create a connection by pasting client settings, and then sees a preview of what was parsed. This file decides which pieces
// of the text may be shown there and in messages. If the format was misread, a password can end up in any name or value.
import type { Setting } from './connection-draft.ts'
import { isPlausibleName, type KnownSetting, lookUpSetting } from './setting-names.ts'

const secretWord = String.raw`(?:pass(?:word|wd|phrase)?|pwd|secret|token|jaas\.config|user\.info)`
const spacesOrPunctuation = String.raw`[\s"'=:>|(,-]{1,200}`
/** Captures `hunter2` in `password: hunter2` or `<password>hunter2`. It looks ahead, so that the captured word can start the next match. */
const wordAfterSecretWord = new RegExp(String.raw`${secretWord}(?=${spacesOrPunctuation}(?<word>[\w.-]+))`, 'gi')
/** A name such as `client.rack`, which is unlikely to be a password. */
const compoundName = /^[a-z]+(?:[._-][a-z]+)+$/i

/**
 * Returns the unknown settings whose name may in fact be a secret. For example, `hunter2` on the line after `password:` is parsed
 * as a property with that name. The preview shows only the line number of such a setting.
 */
export function findPossibleSecrets(settings: readonly Setting[], text: string): ReadonlySet<Setting> {
  const wordsAfterSecretWord = new Set([...text.matchAll(wordAfterSecretWord)].map(({ groups }) => groups?.['word']))
  const followsSecretWord = (name: string): boolean =>
    wordsAfterSecretWord.has(name) || wordsAfterSecretWord.has(name.split('.').at(-1))
  const unknownSettings = settings.filter(setting => lookUpSetting(setting) === undefined)
  return new Set(unknownSettings.filter(it => !isPlausibleName(it.name) || followsSecretWord(it.name) || mayBeStrayPassword(it)))
}

/** In a properties file, a password on a line of its own is parsed as a name. If it is Base64, its padding becomes the value. */
function mayBeStrayPassword({ name, value, propertySyntax }: Setting): boolean {
  const isInPropertiesFile = propertySyntax !== undefined
  if (!isInPropertiesFile) return false
  const isEmptyOrPadding = /^=*$/.test(value)
  // Java also reads `name value` and `name: value` as a property. But such a line may just be a password with a space or a colon.
  const mayBeSplitPassword = propertySyntax === 'without equals sign' && !compoundName.test(name)
  return isEmptyOrPadding || mayBeSplitPassword
}

/** A name that ends in a secret word, such as `sasl.password`, `"token"`, `--password` or `<secret`. */
const secretName = String.raw`["'<-]{0,3}[\w.-]{0,100}${secretWord}["']?`
/** What comes between a name and its value: `=`, `>`, a colon that does not begin a port, or a space. */
const valueStart = String.raw`(?:\s*[=>]|\s*:(?!\d)|\s+\S)`
/** The start of another setting with a secret, such as ` password=`. */
const furtherSecret = new RegExp(String.raw`[\s,;]${secretName}${valueStart}`, 'i')
/** The values of these settings are never shown, and may contain anything. */
const confidentialName = /pass(?:word|phrase)?$|secret|jaas\.(?:config|section)|token$|user\.info|pem$|kinit|oauthbearer\.config/

/**
 * True if a value contains a further setting with a secret, as when a chat has removed the line breaks: `sasl.username=alice
 * sasl.password=hunter2`. `knownName` is the name under which the app knows the setting, however it was spelled in the text.
 */
export const runsIntoSecret = ({ knownName, setting }: KnownSetting): boolean =>
  !confidentialName.test(knownName) && furtherSecret.test(setting.value)

/** True for an address such as `alice:hunter2@host:9092`, or for one that is followed by further settings. */
export const mayContainSecret = (address: string): boolean => /[@=]/.test(address) || furtherSecret.test(address)

// The preview shows a value only if the setting's name begins or ends with one of these words. A newly supported setting is therefore
// hidden until it is known not to be a secret.
const publicNameStart = /^(?:bootstrap|metadata)/
const addressWords = 'brokers?|list|hosts?|port|url'
const securityWords = 'protocol|mechanisms?|user(?:name)?|ssl|tls|enabled|location|type|source|scope'
const idWords = String.raw`(?:client|pool)\.id|logical\.cluster`
const publicNameEnd = new RegExp(String.raw`(?:^|\.)(?:${addressWords}|${securityWords}|${idWords})$`)

/** Whether the preview may show a value. A URL may have a token in its query, or a password before an at sign. */
export function isPublic(knownName: string, value: string): boolean {
  const isShortLineWithoutQuery = /^[^?\n]{0,200}$/.test(value)
  const hasPublicName = publicNameStart.test(knownName) || publicNameEnd.test(knownName)
  if (!hasPublicName || !isShortLineWithoutQuery) return false
  const mayHaveLogin = /:.*@|@.*:/.test(value)
  return !mayHaveLogin
}
