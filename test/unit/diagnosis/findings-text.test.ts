import { expect, it } from 'vitest'
import { formatFindings, type ReportedFinding } from '../../../src-main/shared/wording/findings-text.ts'

const risk: ReportedFinding = {
  id: 'weak-acks',
  level: 'risk',
  clients: [],
  groups: [],
  topics: [],
  sentence: 'Headline.',
  evidence: 'Evidence.',
  caveat: 'Caveat.',
  cure: 'Fix.',
}
const asDefault = (id: string, application: string) => ({ ...risk, id, libraryDefault: { application, library: 'kafka-go' } })
const defaults = [asDefault('weak-acks', 'shop'), asDefault('weak-acks', 'mail\nproblem:'), asDefault('no-idempotence', 'shop')]

it('folds library defaults into one line for each application, after the other findings', () => {
  expect(formatFindings([...defaults, risk])).toEqual([
    'risk: Headline. [weak-acks]\n  Evidence.\n  Fix.\n',
    'note: shop uses the defaults of kafka-go. [weak-acks] [no-idempotence]\n',
    expect.stringMatching(/^note: mail.*\n$/),
  ])
})

it('prints library defaults in full if they fail the run, and with caveats if verbose', () => {
  expect(formatFindings(defaults, { failingLevels: ['risk'] })).toEqual(
    defaults.map(() => expect.stringContaining('Evidence.\n  Fix.')),
  )
  expect(formatFindings(defaults, { isVerbose: true })).toEqual(defaults.map(() => expect.stringContaining('Caveat.')))
})

it('marks a finding that has repeated or ended', () => {
  const [text] = formatFindings([{ ...risk, repeats: { count: 3, lastMs: 1 }, closed: { atMs: 2, by: 'recovery' } }])
  expect(text).toContain('  Occurred 3 times.\n  Ended: it has not recurred.\n')
})
