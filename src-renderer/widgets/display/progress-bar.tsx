import { classes } from '../classes.ts'
import styles from './progress-bar.module.css'

export interface ProgressBarProps {
  readonly name: string
  /** From 0 to 1; null if unknown. */
  readonly share: number | null
  /** Sets its size. */
  readonly className?: string | undefined
}

export const ProgressBar = ({ name, share, className }: ProgressBarProps) => (
  <div
    className={classes(styles.bar, className)}
    role="progressbar"
    aria-label={name}
    aria-valuemin={0}
    aria-valuemax={100}
    {...(share === null ? {} : { 'aria-valuenow': Math.floor(share * 100) })}
  >
    <i style={{ width: `${(share ?? 0) * 100}%` }} />
  </div>
)
