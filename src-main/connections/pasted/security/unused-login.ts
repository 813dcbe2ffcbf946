// The user must be told if a login was only partly applied. This module reports the users, passwords and mechanisms that a pasted
// text has for Kafka, but that did not reach the connection.
// Example: the misspelled `sasl.passwd=…` results in "sasl.passwd (line 2) was not understood, so the login may be incomplete".
import type { RecognizedSettings, Setting } from '../connection-draft.ts'
import { findLoginPart, type LoginPart, loginParts, loginWords } from './login-names.ts'
import { describeSetting } from '../setting-names.ts'
import type { UnusedSetting } from '../unused-settings.ts'

const notUnderstood = 'was not understood, so the login may be incomplete'

export interface LoginEvidence {
  readonly text: string
  /** Every setting of the text, also those of other clusters. */
  readonly parsedSettings: readonly Setting[]
  /**
   * The settings whose name may in fact be a secret: `hunter2` on the line after `password:` is parsed as a name.
   * Messages refer to them only by their line.
   */
  readonly possibleSecrets: ReadonlySet<Setting>
  /** The settings that were not applied, each with the reason. */
  readonly unused: readonly UnusedSetting[]
}

/** Adds problems and warnings to the draft. What was not understood is only a warning, because Kafka's tools ignore it too. */
export function reportUnusedLogin(draft: RecognizedSettings, evidence: LoginEvidence): void {
  const missingParts = listMissingParts(draft)
  for (const unusedSetting of evidence.unused) reportUnusedSetting(draft, unusedSetting, missingParts, evidence)
  for (const part of missingParts) {
    const line = findMisreadLine(part, evidence)
    if (line !== undefined) draft.warnings.push(`Line ${line} ${notUnderstood}: check the ${part}.`)
  }
}

function reportUnusedSetting(
  draft: RecognizedSettings,
  { setting, reason }: UnusedSetting,
  missingParts: readonly LoginPart[],
  { possibleSecrets }: LoginEvidence,
): void {
  const subject = possibleSecrets.has(setting) ? `Line ${setting.line ?? 1}` : describeSetting(setting)
  if (reason === 'away from address') {
    draft.problems.push(`${subject} was not used, because it is not in the prefix or section of the Kafka address.`)
    return
  }
  if (reason === 'beside another host') {
    draft.problems.push(
      `${subject} was not used, because a separate host or port suggests a second service. If it is for Kafka, start its name with “kafka”.`,
    )
    return
  }
  const part = findLoginPart(setting.name)
  if (part === undefined || hasReachedLogin(setting, draft)) return
  // A setting such as `events.db.password` beside `events.brokers` may be another service's. It only matters if Kafka lacks that part.
  if (reason === 'nested in address prefix' && !missingParts.includes(part)) return
  draft.warnings.push(`${subject} ${notUnderstood}: check the ${part}.`)
}

/** The value of an unknown setting can reach the login through a reference such as `${MY_PASSWORD}`. */
const hasReachedLogin = ({ value }: Setting, { security, secrets }: RecognizedSettings): boolean =>
  value === security.username || value === secrets.password

/** Lists which of user, password and mechanism the connection still lacks. */
function listMissingParts({ security, secrets, hasLoginModule, jaasSection }: RecognizedSettings): readonly LoginPart[] {
  // With JAAS, the handler of the login module reports what is missing.
  if (hasLoginModule === true || jaasSection !== undefined) return []
  const values = { user: security.username, password: secrets.password, mechanism: security.mechanism }
  return loginParts.filter(part => values[part] === undefined)
}

const commentLine = /^\s*(?:[#!;]|\/\/)/

/** Returns the number of a line that mentions a part of a login in a syntax that is not supported, such as XML. */
function findMisreadLine(part: LoginPart, { text, parsedSettings, possibleSecrets }: LoginEvidence): number | undefined {
  const wellFormedSettings = parsedSettings.filter(setting => !possibleSecrets.has(setting))
  const hasSettingForPart = wellFormedSettings.some(({ name }) => findLoginPart(name) === part)
  if (hasSettingForPart) return undefined

  const wellFormedLines = new Set(wellFormedSettings.map(({ line }) => line))
  const linesWithPossibleSecret = new Set([...possibleSecrets].map(({ line }) => line))
  // Matches a word for the part, such as `password`, unless it is only the start of a longer word.
  const mentionOfPart = new RegExp(`(?:${loginWords[part]})(?![a-z])`, 'i')
  for (const [index, content] of text.split(/\r\n?|\n/).entries()) {
    const line = index + 1
    const isSkippedSaslLine = !wellFormedLines.has(line) && /sasl|scram/i.test(content)
    const mayBeMisread = isSkippedSaslLine || linesWithPossibleSecret.has(line)
    if (mayBeMisread && !commentLine.test(content) && mentionOfPart.test(content)) return line
  }
  return undefined
}
