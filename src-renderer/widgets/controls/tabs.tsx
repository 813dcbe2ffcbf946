import { useRef, type KeyboardEvent } from 'react'
import styles from './tabs.module.css'

/** Draws attention to a tab. */
export interface TabBadge {
  readonly count: number
  readonly tone: 'warn' | 'bad'
  readonly description: string
}

export interface TabItem<T extends string> {
  readonly value: T
  readonly label: string
  readonly count?: number
  readonly badge?: TabBadge | undefined
}

/** Tabs for the views of one object. The arrow keys switch between them, as in the ARIA pattern for tabs. */
export function SubTabs<T extends string>(props: {
  readonly label: string
  readonly tabs: readonly TabItem<T>[]
  readonly value: T
  readonly onChange: (value: T) => void
  readonly isVertical?: boolean
}) {
  const list = useRef<HTMLDivElement>(null)
  const onKeyDown = (event: KeyboardEvent) => {
    const [back, forward] = props.isVertical ? ['ArrowUp', 'ArrowDown'] : ['ArrowLeft', 'ArrowRight']
    if (event.key !== forward && event.key !== back) return
    const step = event.key === forward ? 1 : -1
    event.preventDefault()
    const currentIndex = props.tabs.findIndex(tab => tab.value === props.value)
    // The selection wraps around at both ends.
    const nextIndex = (currentIndex + step + props.tabs.length) % props.tabs.length
    props.onChange((props.tabs[nextIndex] as TabItem<T>).value)
    const button = list.current?.children[nextIndex] as HTMLElement | undefined
    button?.focus()
  }
  return (
    <div
      role="tablist"
      aria-label={props.label}
      aria-orientation={props.isVertical ? 'vertical' : undefined}
      className={styles.tabs}
      ref={list}
      onKeyDown={onKeyDown}
    >
      {props.tabs.map(tab => (
        <button
          key={tab.value}
          type="button"
          role="tab"
          className={styles.tab}
          aria-selected={tab.value === props.value}
          tabIndex={tab.value === props.value ? 0 : -1}
          title={tab.badge?.description}
          onClick={() => props.onChange(tab.value)}
        >
          {tab.label}
          {tab.count !== undefined && <span className="faint"> {tab.count}</span>}
          {tab.badge !== undefined && (
            <span className={styles.badge} data-tone={tab.badge.tone} aria-hidden>
              {tab.badge.count}
            </span>
          )}
        </button>
      ))}
    </div>
  )
}
