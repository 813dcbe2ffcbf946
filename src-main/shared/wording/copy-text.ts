import type { CopyProgress } from '../../contract/views/copy.ts'
import { plural } from '../text/numbers.ts'

export const leftOutText = ({ reason, records }: CopyProgress['leftOut'][number]): string =>
  `${plural(records, 'record is', 'records are')} left out because ${reason}.`

/** Describes the records that are missing from a copy, one sentence per reason. */
export const describeMissingRecords = ({ leftOut, expired }: Pick<CopyProgress, 'leftOut' | 'expired'>): string[] => [
  ...leftOut.map(leftOutText),
  ...(expired === 0 ? [] : [`The source deleted up to ${plural(expired, 'record')} before the copy got there.`]),
]
