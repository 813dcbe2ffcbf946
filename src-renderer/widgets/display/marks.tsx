import type { CSSProperties, ReactNode } from 'react'
import styles from '../controls/controls.module.css'
import type { Tone } from './tone.ts'

export type { Tone }

interface ChipProps {
  readonly children: ReactNode
  readonly title?: string
  readonly tone?: 'bad'
}

export const Chip = ({ children, title, tone }: ChipProps) => (
  <span className={styles.chip} title={title} data-tone={tone}>
    {children}
  </span>
)

/** A coloured dot with text, since colour alone is not enough. */
export const Status = ({ tone, children }: { readonly tone: Tone; readonly children: ReactNode }) => (
  <span style={{ display: 'inline-flex', alignItems: 'center', gap: 6 }}>
    <span className={styles.dot} style={{ color: `var(--${tone})` }} aria-hidden />
    {children}
  </span>
)

export const partitionColour = (partition: number): string => `var(--p${partition % 8})`

export const PartitionBadge = ({ partition }: { readonly partition: number }) => (
  <span className={styles.partition} style={{ '--partition-colour': partitionColour(partition) } as CSSProperties}>
    {partition}
  </span>
)
