import { formatCount } from '../../../../src-main/shared/text/numbers.ts'

export const texts = {
  name: 'Records over time',
  hint: 'Use the arrow keys to move, Shift to select a range, and Enter to show it',
  noRange: 'no range',
  unavailable: (reason: string) => `No histogram: ${reason}`,
  notCounted: 'not counted yet',
  found: (hits: number) => `${formatCount(hits)} found`,
  partlySearched: (hits: number) => `${formatCount(hits)} found so far`,
  notSearched: 'not searched',
  missing: (parts: readonly string[]) => `Not counted: ${parts.join(', ')}`,
  approximate: 'approx.',
  overBudget:
    'Approximate: automatic downloads from this topic have reached their limit, so records with out-of-order timestamps may be in the wrong bars',
  outdated: 'These counts are outdated: the cluster did not respond',
}
