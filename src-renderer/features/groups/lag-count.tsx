import { formatCount } from '../../widgets/format.ts'
import { lagTone } from '../../common/late-group.ts'
import { texts } from './texts.ts'

/** The number of records from the committed offset to the end of the partition. */
export const LagCount = ({ lag, lagMs }: { readonly lag: number | null; readonly lagMs: number | null }) => (
  <span className={lagTone(lag, lagMs)} title={lag !== null && lag < 0 ? texts.pastEnd.hint : undefined}>
    {formatCount(lag)}
  </span>
)
