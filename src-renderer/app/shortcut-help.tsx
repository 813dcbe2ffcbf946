import { Fragment } from 'react'
import { Dialog } from '../widgets/dialogs/dialog.tsx'
import { useScreenShortcuts, type ScreenKey } from '../widgets/input/keys.ts'
import { setHelpOpen, useOverlays } from './overlays.ts'
import styles from './app.module.css'
import { texts } from './texts.ts'

const words = texts.keys

/** The shortcuts that are listed on every screen. */
const commonShortcuts = [
  ['↑ ↓', words.move],
  ['Enter', words.open],
  ['Home End', words.ends],
  ['Esc', words.close],
] as const

const keyNames: Readonly<Record<string, string>> = { ' ': 'Space', PageDown: 'Page down', PageUp: 'Page up' }

/** For example `Ctrl K` or `Page down`. */
function formatShortcut({ key, mod: needsCtrl }: ScreenKey): string {
  const isCtrlWithCharacter = needsCtrl === true && key.length === 1
  const name = keyNames[key] ?? (isCtrlWithCharacter ? key.toUpperCase() : key)
  return needsCtrl === true ? `Ctrl ${name}` : name
}

/** The dialog that lists the keyboard shortcuts. */
export function ShortcutHelp() {
  const isOpen = useOverlays(state => state.isHelpOpen)
  // Each mounted screen or panel has registered a list of shortcuts. The latest one is shown first.
  const screens = useScreenShortcuts(state => state.screens)
  const keys = screens.toReversed().flat()
  return (
    <Dialog title={words.title} isOpen={isOpen} onClose={() => setHelpOpen(false)} widthPx={420}>
      <div className={styles.keys}>
        {keys.map(key => (
          <Fragment key={`${formatShortcut(key)} ${key.label}`}>
            <span>
              <kbd>{formatShortcut(key)}</kbd>
            </span>
            <span>{key.label}</span>
          </Fragment>
        ))}
        {commonShortcuts.map(([key, label]) => (
          <Fragment key={key}>
            <span>
              <kbd>{key}</kbd>
            </span>
            <span>{label}</span>
          </Fragment>
        ))}
      </div>
    </Dialog>
  )
}
