// The user must be told if a login was only partly applied. This module reports the users, passwords and mechanisms that a pasted
// text has for Kafka, but that did not reach the connection. These three are called the parts of a login.
// Example: the misspelled `sasl.passwd=…` results in "sasl.passwd (line 2) was not understood, so the login may be incomplete".
import type { ConnectionDraft, Setting } from './connection-draft.ts'
import { findLoginPart, type LoginPart, loginParts, loginWords } from './login-names.ts'
import { describeSetting } from './setting-names.ts'
import type { UnusedSetting } from './unused-settings.ts'

const notUnderstood = 'was not understood, so the login may be incomplete'

export interface LoginEvidence {
  readonly text: string
  /** Every setting of the text, also those of other clusters. */
  readonly parsedSettings: readonly Setting[]
  /** The settings whose name may in fact be a secret. Messages refer to them only by their line. */
  readonly unreadable: ReadonlySet<Setting>
  readonly unused: readonly UnusedSetting[]
}

/** Adds problems and warnings to the draft. What was not understood is only a warning, because Kafka's tools ignore it too. */
export function reportUnusedLogin(draft: ConnectionDraft, evidence: LoginEvidence): void {
  const missingParts = listMissingParts(draft)
  for (const { setting, reason } of evidence.unused) {
    const subject = evidence.unreadable.has(setting) ? `Line ${setting.line ?? 1}` : describeSetting(setting)
    if (reason === 'misplaced')
      draft.problems.push(`${subject} was not used, because it is not in the prefix or section of the Kafka address.`)
    else if (reason === 'ambiguous')
      draft.problems.push(
        `${subject} was not used, because a separate host or port suggests a second service. If it is for Kafka, start its name with “kafka”.`,
      )
    else {
      const part = findLoginPart(setting.name)
      // The value may have reached the login through a reference such as `${MY_PASSWORD}`.
      const isApplied = [draft.security.username, draft.secrets.password].includes(setting.value)
      if (part === undefined || isApplied) continue
      // An `adjacent` setting is right next to the Kafka address. A `nested` one, such as `events.db.password` beside
      // `events.brokers`, may be another service's, so it only matters if Kafka's login lacks that part.
      if (reason === 'adjacent' || missingParts.includes(part))
        draft.warnings.push(`${subject} ${notUnderstood}: check the ${part}.`)
    }
  }
  for (const part of missingParts) {
    const line = findUnreadLine(part, evidence)
    if (line !== undefined) draft.warnings.push(`Line ${line} ${notUnderstood}: check the ${part}.`)
  }
}

function listMissingParts({ security, secrets, hasLoginModule, jaasSection }: ConnectionDraft): readonly LoginPart[] {
  // With JAAS, the handler of the login module reports what is missing.
  if (hasLoginModule === true || jaasSection !== undefined) return []
  const values = { user: security.username, password: secrets.password, mechanism: security.mechanism }
  return loginParts.filter(part => values[part] === undefined)
}

/** Returns the number of a line that mentions a part of a login in a syntax that is not supported, such as XML. */
function findUnreadLine(part: LoginPart, { text, parsedSettings, unreadable }: LoginEvidence): number | undefined {
  const readableSettings = parsedSettings.filter(setting => !unreadable.has(setting))
  if (readableSettings.some(({ name }) => findLoginPart(name) === part)) return undefined
  const parsedLines = new Set(readableSettings.map(({ line }) => line))
  const unreadableLines = new Set([...unreadable].map(({ line }) => line))
  const mention = new RegExp(`(?:${loginWords[part]})(?![a-z])`, 'i')
  const index = text.split(/\r\n?|\n/).findIndex((content, lineIndex) => {
    const line = lineIndex + 1
    const isSkippedSaslLine = !parsedLines.has(line) && /sasl|scram/i.test(content)
    const isComment = /^\s*(?:[#!;]|\/\/)/.test(content)
    return (unreadableLines.has(line) || isSkippedSaslLine) && !isComment && mention.test(content)
  })
  return index === -1 ? undefined : index + 1
}
