import type { PublicFinding } from '../../contract/views/findings.ts'
import { withoutControls } from '../text/shell-text.ts'

/**
 * Formats a finding (a diagnosed issue) for a terminal: a headline, and indented lines with the evidence, the fix (`cure`) and the affected
 * names. Control characters are escaped, so that a client id with a line break cannot pose as another finding.
 */
export function formatFinding({ id, level, clients, groups, topics, sentence, evidence, cure }: PublicFinding): string {
  const nameLines = Object.entries({ Clients: clients, Groups: groups, Topics: topics })
    .filter(([, names]) => names.length > 0)
    .map(([label, names]) => `${label}: ${names.map(it => JSON.stringify(it)).join(', ')}`)
  const details = [evidence, ...cure.split('\n'), ...nameLines].filter(line => line !== '')
  return [`${level}: ${sentence} [${id}]`, ...details.map(line => `  ${line}`)].map(line => `${withoutControls(line)}\n`).join('')
}

/** A line of a fix that starts with this prefix tells the user to remove a setting. Unlike a line that sets one, it is not for copying. */
export const removalPrefix = 'remove '
