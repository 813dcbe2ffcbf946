import type { Observation, Suspect } from '../../contract/views/explanations.ts'

const invisibleCause = 'The brokers cannot see a cause inside the client.'

export const introduceSuspects = (library: string | null): string =>
  `${invisibleCause} Usual suspects${library === null ? '' : ` with ${library}`}:`

/** For a finding that is shown beside an observation with the same suspects. */
export const withoutSuspects = <Finding extends { readonly cure: string }>(finding: Finding): Finding => ({
  ...finding,
  cure: finding.cure.split(`\n${invisibleCause}`)[0],
})

export const suspectBullet = '• '

const formatSuspect = ({ cause, logLine, check }: Suspect): string =>
  `${suspectBullet}${cause} ${logLine === undefined ? '' : `Look for “${logLine}”. `}${check}`

/** Returns the introduction, and one line for each suspect. */
export const formatSuspects = ({ library, suspects }: Pick<Observation, 'library' | 'suspects'>): string[] =>
  suspects.length === 0 ? [] : [introduceSuspects(library), ...suspects.map(formatSuspect)]
