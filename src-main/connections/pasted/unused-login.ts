// The user must be told if a login was only partly applied. Whatever the format, this module alone reports the users, passwords and mechanisms
// that a text has for Kafka and that did not reach the connection.
import type { ConnectionDraft, Setting } from './connection-draft.ts'
import { findLoginPart, type LoginPart, loginParts, loginWords } from './login-names.ts'
import { describeSetting } from './setting-names.ts'
import type { UnusedSetting } from './setting-scope.ts'

const advice = 'was not understood, so the login may be incomplete'

export interface LoginEvidence {
  readonly text: string
  /** Every setting of the text, also those of other clusters. */
  readonly written: readonly Setting[]
  /** The settings whose name may be a value. */
  readonly unreadable: ReadonlySet<Setting>
  readonly unused: readonly UnusedSetting[]
}

/** A setting that was not understood is only a warning, because Kafka's tools ignore it too. */
export function reportUnusedLogin(draft: ConnectionDraft, evidence: LoginEvidence): void {
  const missing = listMissingParts(draft)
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
      // The login may refer to this setting as a variable, whatever its name.
      const isApplied = [draft.security.username, draft.secrets.password].includes(setting.value)
      if (part === undefined || isApplied) continue
      // A nested setting may be another service's, so it only matters if Kafka's login lacks that part.
      if (reason === 'adjacent' || missing.includes(part)) draft.warnings.push(`${subject} ${advice}: check the ${part}.`)
    }
  }
  for (const part of missing) {
    const line = findUnreadLine(part, evidence)
    if (line !== undefined) draft.warnings.push(`Line ${line} ${advice}: check the ${part}.`)
  }
}

function listMissingParts({ security, secrets, hasLoginModule, jaasSection }: ConnectionDraft): readonly LoginPart[] {
  // JAAS reports what its modules lack.
  if (hasLoginModule === true || jaasSection !== undefined) return []
  const values = { user: security.username, password: secrets.password, mechanism: security.mechanism }
  return loginParts.filter(part => values[part] === undefined)
}

/** Returns the number of a line that mentions a part of a login in a syntax that is not supported, such as XML. */
function findUnreadLine(part: LoginPart, { text, written, unreadable }: LoginEvidence): number | undefined {
  const readable = written.filter(setting => !unreadable.has(setting))
  if (readable.some(({ name }) => findLoginPart(name) === part)) return undefined
  const readLines = new Set(readable.map(({ line }) => line))
  const unreadableLines = new Set([...unreadable].map(({ line }) => line))
  const mention = new RegExp(`(?:${loginWords[part]})(?![a-z])`, 'i')
  const index = text.split(/\r\n?|\n/).findIndex((content, lineIndex) => {
    const line = lineIndex + 1
    const isSkippedSaslLine = !readLines.has(line) && /sasl|scram/i.test(content)
    const isComment = /^\s*(?:[#!;]|\/\/)/.test(content)
    return (unreadableLines.has(line) || isSkippedSaslLine) && !isComment && mention.test(content)
  })
  return index === -1 ? undefined : index + 1
}
