import type { PublicFinding } from '../../contract/views/findings.ts'
import { withoutControls } from '../text/shell-text.ts'

/** Formats a finding for a terminal. Only the first line begins at the margin, so a client id with a line break cannot pose as a finding. */
export function formatFinding({ id, level, clients, groups, topics, sentence, evidence, cure }: PublicFinding): string {
  const named = Object.entries({ Clients: clients, Groups: groups, Topics: topics })
    .filter(([, names]) => names.length > 0)
    .map(([label, names]) => `${label}: ${names.map(it => JSON.stringify(it)).join(', ')}`)
  const details = [evidence, ...cure.split('\n'), ...named].filter(line => line !== '')
  return [`${level}: ${sentence} [${id}]`, ...details.map(line => `  ${line}`)].map(line => `${withoutControls(line)}\n`).join('')
}

/** Starts a fix that says which setting to remove. Such a line is an instruction, so there is nothing to copy. */
export const removalPrefix = 'remove '
