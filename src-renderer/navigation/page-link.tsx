import type { MouseEvent, ReactNode } from 'react'
import { classes } from '../widgets/classes.ts'
import { detectKeyPlatform } from '../widgets/input/commands.ts'
import type { Route } from './pages.ts'
import { openInNewTab, openPage } from './tabs.ts'
import styles from './page-link.module.css'

export interface PageLinkProps {
  readonly route: Route
  readonly children: ReactNode
  readonly title?: string
  /** The accessible name, if the text is split over several elements. */
  readonly label?: string
  /** Underlined only on hover and focus, for a column that is full of links. */
  readonly isQuiet?: boolean
  /** Lets a dialog close when its link is followed. */
  readonly onOpen?: () => void
}

export const middleButton = 1

/** On a Mac, a click with Ctrl opens the context menu instead. */
export const wantsNewTab = ({ button, ctrlKey, metaKey }: Pick<MouseEvent, 'button' | 'ctrlKey' | 'metaKey'>): boolean =>
  button === middleButton || (button === 0 && (detectKeyPlatform().isMac ? metaKey : ctrlKey))

/** A link to a page. In a list, the click does not propagate to the row. */
export function PageLink({ route, children, title, label, isQuiet = false, onOpen }: PageLinkProps) {
  const open = (event: MouseEvent) => {
    event.stopPropagation()
    onOpen?.()
    if (wantsNewTab(event)) openInNewTab(route)
    else openPage(route)
  }
  return (
    <button
      type="button"
      className={classes(styles.link, isQuiet && styles.quiet)}
      title={title}
      aria-label={label}
      onClick={open}
      onAuxClick={event => wantsNewTab(event) && open(event)}
      // On Windows, the middle button would start scrolling instead.
      onMouseDown={event => event.button === middleButton && event.preventDefault()}
      onDoubleClick={event => event.stopPropagation()}
    >
      {children}
    </button>
  )
}

/** Broker ids such as `1, 3`, each linked to its row in the overview. */
export const BrokerLinks = ({ connection, ids }: { readonly connection: string; readonly ids: readonly number[] }) =>
  ids.map((broker, index) => (
    <span key={broker}>
      {index > 0 && ', '}
      <PageLink route={{ kind: 'overview', connection, broker }}>{broker}</PageLink>
    </span>
  ))
