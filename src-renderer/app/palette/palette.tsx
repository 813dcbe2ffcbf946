// The command palette: a dialog with a search field and a list of pages and actions. `palette-sections.ts` supplies the items,
// and `word-match.ts` ranks them against the typed text.
import { type ClipboardEvent, useRef, useState } from 'react'
import { Command } from 'cmdk'
import { Star } from 'lucide-react'
import { Dialog as Radix } from 'radix-ui'
import { useConnections } from '../../common/cluster/connections.ts'
import { prepareWorker } from '../../common/records/prepare-worker.ts'
import { useActiveRoute, useTabs } from '../../navigation/tabs.ts'
import { useCurrentConnection } from '../current-connection.ts'
import { setPaletteOpen, useOverlays } from '../overlays.ts'
import { type Action, findLinkAction } from './palette-actions.ts'
import {
  itemsPerSectionMax,
  type PaletteSection,
  usePaletteSections,
  useRecentActions,
  useTabActions,
} from './palette-sections.ts'
import { SendSavedRecordDialog } from './saved-record-actions.tsx'
import { texts } from '../texts.ts'
import { useManualActions } from './use-manual-actions.ts'
import { describeSeekProblems, useSeekActions } from '../../common/seek/use-seek-actions.ts'
import { bestFirst } from './word-match.ts'
import styles from './palette.module.css'
import { Name } from '../../widgets/display/name.tsx'
import { focusMainControl, returnFocus } from '../../widgets/input/focus.ts'
import { addRecordSearch } from './record-search.ts'

const paletteTexts = texts.palette
/** A topic's name has at most 249 characters, and may follow an action. */
const nameCharsMax = 300

/** Opens pages and runs actions by name. */
export function Palette() {
  const isOpen = useOverlays(state => state.isPaletteOpen)
  const previouslyFocused = useRef<Element | null>(null)
  // Set if the chosen action has opened a page, which then gets the focus.
  const navigatedAction = useRef<Action | null>(null)
  const deferredAction = useRef<Action | null>(null)
  const run = (action: Action) => {
    const tabsBefore = useTabs.getState()
    setPaletteOpen(false)
    if (action.runsAfterClose) deferredAction.current = action
    else action.run()
    const hasOpenedPage = useTabs.getState() !== tabsBefore
    navigatedAction.current = hasOpenedPage ? action : null
  }
  const onOpened = () => {
    previouslyFocused.current = document.activeElement
    navigatedAction.current = null
    // The user may be about to open a topic, so start the worker that reads its records.
    prepareWorker()
  }
  // The focus returns to where it was, or moves to the page that was opened. An action may name the `region` of the page to focus.
  const onClosed = () => {
    if (navigatedAction.current === null) returnFocus(previouslyFocused.current)
    else focusMainControl(navigatedAction.current.region)
    deferredAction.current?.run()
    deferredAction.current = null
  }
  return (
    <Radix.Root open={isOpen} onOpenChange={setPaletteOpen}>
      <Radix.Portal>
        <Radix.Content
          className={styles.palette}
          aria-describedby={undefined}
          onOpenAutoFocus={onOpened}
          onCloseAutoFocus={onClosed}
        >
          <Radix.Title className="visually-hidden">{paletteTexts.label}</Radix.Title>
          <PaletteList onRun={run} />
        </Radix.Content>
      </Radix.Portal>
      <SendSavedRecordDialog />
    </Radix.Root>
  )
}

/** The value by which `cmdk` identifies an item. */
const toItemValue = (heading: string, { label, hint }: Action): string => `${heading} ${label} ${hint}`.trim()

/** Returns the value of the topmost item. A section is a pair of a heading and its actions. */
function findFirstValue(sections: readonly PaletteSection[]): string {
  for (const [heading, [first]] of sections) if (first !== undefined) return toItemValue(heading, first)
  return ''
}

/** Keeps the best match selected until the user selects another, even if a better match loads after the last keystroke. */
function useSelection(bestValue: string) {
  const [userValue, setUserValue] = useState<string>()
  const onValueChange = (value: string) => {
    const isOtherItem = value !== '' && value !== bestValue
    setUserValue(isOtherItem ? value : undefined)
  }
  return { value: userValue ?? bestValue, onValueChange }
}

/** An input removes line breaks, but each line of a log is about its own records. So the field shows them as this symbol. */
const lineBreakSymbol = ' ⏎ '

function pasteLines(event: ClipboardEvent<HTMLInputElement>, setText: (text: string) => void): void {
  const lines = event.clipboardData
    .getData('text')
    .trim()
    .split(/[\r\n]+/)
  if (lines.length === 1) return
  event.preventDefault()
  const { value, selectionStart, selectionEnd } = event.currentTarget
  setText(value.slice(0, selectionStart ?? 0) + lines.join(lineBreakSymbol) + value.slice(selectionEnd ?? value.length))
}

function PaletteList({ onRun }: { readonly onRun: (action: Action) => void }) {
  const [fieldText, setFieldText] = useState('')
  const text = fieldText.replaceAll(lineBreakSymbol, '\n')
  const recentActions = useRecentActions()
  const tabSection = [texts.tabs.open, useTabActions()] as const
  // A pasted error is the name of nothing, and matching its thousands of words would freeze the palette.
  const isPasted = text.length > nameCharsMax
  const name = isPasted ? '' : text
  const sections = usePaletteSections(name)
  const connections = useConnections(state => state.connections)
  const connection = useCurrentConnection()
  // The user may have pasted a link to a page.
  const link = findLinkAction(text, connections, connection)
  // Recent pages are hidden during a search, because the other sections list them too. Tabs then come last, so that among equal
  // matches, Enter does not lead to another cluster.
  const matchingSections: readonly PaletteSection[] =
    text === ''
      ? [tabSection, [paletteTexts.recent, recentActions], ...sections]
      : bestFirst(isPasted ? [] : [...sections, tabSection], name)
  // The manual is not ranked with the rest, so that its late results never change what Enter does.
  const manualSection = [paletteTexts.manual, useManualActions(name)] as const
  const route = useActiveRoute()
  const defaultTopic = route?.kind === 'topic' && route.connection === connection ? route.topic : undefined
  const [nowMs] = useState(Date.now)
  const seek = useSeekActions(connection, { text: link === undefined ? text : '', defaultTopic, nowMs })
  const shownSections: readonly PaletteSection[] =
    link === undefined
      ? addRecordSearch(matchingSections, manualSection, { connection, text, seek })
      : [[paletteTexts.link, [link]]]
  const selection = useSelection(findFirstValue(shownSections))
  return (
    <Command shouldFilter={false} label={paletteTexts.label} {...selection}>
      <Command.Input
        value={fieldText}
        onValueChange={setFieldText}
        onPaste={event => pasteLines(event, setFieldText)}
        placeholder={texts.tools.palette}
      />
      {seek.problems.length > 0 && (
        <p role="status" className={`warn ${styles.problem}`}>
          {describeSeekProblems(seek.problems)}
        </p>
      )}
      <Command.List>
        <Command.Empty>{paletteTexts.nothing}</Command.Empty>
        {shownSections.map(([heading, actions]) =>
          actions.length === 0 ? null : (
            <Command.Group
              key={heading}
              className={heading === paletteTexts.manual ? styles.manual : undefined}
              heading={actions.length > itemsPerSectionMax ? paletteTexts.capped(heading, itemsPerSectionMax) : heading}
            >
              {actions.slice(0, itemsPerSectionMax).map(action => (
                <Command.Item
                  key={`${action.label} ${action.hint}`}
                  value={toItemValue(heading, action)}
                  onSelect={() => onRun(action)}
                >
                  <Name name={action.label} search={heading === paletteTexts.manual ? '' : name} />
                  {action.isFavourite === true && <Star size={12} fill="currentColor" className="warn" aria-hidden />}
                  <span className="grow" />
                  <span className={`faint cut ${styles.paletteHint}`}>{action.hint}</span>
                  {action.keys && <kbd>{action.keys}</kbd>}
                </Command.Item>
              ))}
            </Command.Group>
          ),
        )}
      </Command.List>
    </Command>
  )
}
