import type { CopyProgress } from '../views/copy.ts'
import { plural } from './numbers.ts'

export const leftOutText = ({ reason, records }: CopyProgress['leftOut'][number]): string =>
  `${plural(records, 'record is', 'records are')} left out because ${reason}.`

/** What a copy lacks, as sentences. */
export const lackTexts = ({ leftOut, expired }: Pick<CopyProgress, 'leftOut' | 'expired'>): string[] => [
  ...leftOut.map(leftOutText),
  ...(expired === 0 ? [] : [`The source deleted up to ${plural(expired, 'record')} before the copy got there.`]),
]

/** The hint of a failure that `skipsRefused` avoids. */
export const refusedHint = 'Change that setting of the target, or leave such records out.'
