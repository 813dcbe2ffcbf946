// The toolbars of the inspector, which is the pane that shows the value, key and headers of the selected record.
import { memo } from 'react'
import { Binary, ChevronDown, ChevronUp, Ellipsis, Maximize2, Minimize2, X } from 'lucide-react'
import type { DecodedPart, RecordDetail } from '../../../src-main/contract/views/records.ts'
import { type DecoderChoices, decoderTitle } from '../../common/decoders/decoder-choice.ts'
import { DecoderMenu } from '../../common/decoders/decoder-menu.tsx'
import type { CodeEditor } from '../../editor/monaco.ts'
import { IconButton } from '../../widgets/controls/button.tsx'
import { runAfterMenuClosed } from '../../widgets/input/focus.ts'
import { Grow } from '../../widgets/layout/layout.tsx'
import { Menu, type MenuEntry } from '../../widgets/controls/menu.tsx'
import { Segmented } from '../../widgets/controls/segmented.tsx'
import { SubTabs } from '../../widgets/controls/tabs.tsx'
import { hasTree } from './field-nodes.ts'
import { texts } from './texts.ts'
import styles from './inspector.module.css'
import type { InspectorTab } from '../../common/records/inspector-tab.ts'

const barTexts = texts.bar

/** Rarely used views are opened from a menu, and have a tab only while they are shown. */
const rareTabs = ['details', 'batch', 'location'] as const
const rareHints = { ...barTexts.hints, details: 'time, size, producer, groups' }

export const tabTitles: Readonly<Record<InspectorTab, string>> = { ...barTexts, details: 'Details' }

export interface InspectorBarProps {
  readonly tab: InspectorTab
  /** Undefined until a record is loaded. Zero is shown too, so that the next tab stays in place. */
  readonly headerCount: number | undefined
  readonly onTab: (tab: InspectorTab) => void
  readonly onStep: ((step: -1 | 1) => void) | undefined
  readonly isMaximized: boolean
  readonly onMaximize: () => void
  readonly onClose: () => void
  readonly text: Pick<TextToolsProps, 'editor' | 'wordWrap' | 'onWordWrap'>
}

function listTextEntries({ editor, wordWrap, onWordWrap }: InspectorBarProps['text']): MenuEntry[] {
  const find = () => {
    editor?.focus()
    void editor?.getAction('actions.find')?.run()
  }
  return [
    {
      label: barTexts.find,
      disabledReason: editor === undefined ? barTexts.noText : undefined,
      run: () => runAfterMenuClosed(find),
    },
    { kind: 'check', label: barTexts.wrap, checked: wordWrap, closes: true, run: onWordWrap },
  ]
}

/** The bar at the top of the inspector: its tabs, and the buttons to step through records, maximize and close. */
export const InspectorBar = memo(function InspectorBar(props: InspectorBarProps) {
  const { tab, headerCount, onTab, onStep, isMaximized, onMaximize, onClose, text } = props
  const tabEntries = rareTabs.map(value => ({ label: tabTitles[value], hint: rareHints[value], run: () => onTab(value) }))
  return (
    <>
      <div className={styles.bar}>
        <SubTabs
          label={barTexts.name}
          value={tab}
          onChange={onTab}
          tabs={[
            { value: 'value', label: barTexts.value },
            { value: 'key', label: barTexts.key },
            { value: 'headers', label: barTexts.headers, ...(headerCount === undefined ? {} : { count: headerCount }) },
            { value: 'history', label: barTexts.history },
            ...rareTabs.filter(value => value === tab).map(value => ({ value, label: tabTitles[value] })),
          ]}
        />
        <Menu entries={[...tabEntries, { kind: 'separator' }, ...listTextEntries(text)]}>
          <IconButton label="More views and options">
            <Ellipsis aria-hidden />
          </IconButton>
        </Menu>
      </div>
      <div className={styles.paneButtons}>
        {onStep !== undefined && (
          <span className={styles.steps}>
            <IconButton label={barTexts.above} onClick={() => onStep(-1)}>
              <ChevronUp aria-hidden />
            </IconButton>
            <IconButton label={barTexts.below} onClick={() => onStep(1)}>
              <ChevronDown aria-hidden />
            </IconButton>
          </span>
        )}
        <IconButton label={barTexts.maximize} title={`${barTexts.maximize} (M)`} isPressed={isMaximized} onClick={onMaximize}>
          {isMaximized ? <Minimize2 aria-hidden /> : <Maximize2 aria-hidden />}
        </IconButton>
        <IconButton label={texts.close} onClick={onClose}>
          <X aria-hidden />
        </IconButton>
      </div>
    </>
  )
})

interface TextToolsProps {
  readonly tab: 'value' | 'key' | 'headers'
  readonly detail: RecordDetail | undefined
  readonly choices: DecoderChoices
  readonly onChoices: (choices: DecoderChoices) => void
  readonly wordWrap: boolean
  readonly onWordWrap: (wordWrap: boolean) => void
  readonly showHex: boolean
  readonly onShowHex: (showHex: boolean) => void
  readonly editor: CodeEditor | undefined
  readonly showTree: boolean
  readonly onShowTree: (showTree: boolean) => void
}

const views = [
  { value: 'text', label: barTexts.text },
  { value: 'tree', label: barTexts.tree },
] as const

/** Names the format that was detected for a key or value, and says why it was chosen. */
function describeDetection({ decoder, reason, poison: formatViolation }: DecodedPart) {
  // Only a JSON syntax error has the position of a character.
  const isInvalidJson = formatViolation?.charIndex !== undefined
  if (!isInvalidJson) return { title: decoderTitle(decoder), reason }
  // Invalid JSON in a JSON topic is decoded as text. It gets its own label, so that users don't take it for plain text.
  const { basis: whyJsonIsExpected } = formatViolation
  return { title: barTexts.invalidJson, reason: whyJsonIsExpected }
}

/** Returns the key or value of the current tab. There is none on the Headers tab, or for a record in a damaged batch. */
function findDecodedPart({ tab, detail }: TextToolsProps): DecodedPart | null {
  if (tab === 'headers' || detail === undefined || detail.damage !== undefined) return null
  return detail[tab] ?? null
}

/** Chooses text or tree, the decoder and the hex view. */
export const TextTools = memo(function TextTools(props: TextToolsProps) {
  const { tab, detail, choices, showHex } = props
  const part = findDecodedPart(props)
  const offersTree = tab === 'headers' ? (detail?.headers.length ?? 0) > 0 : hasTree(part)
  const isTree = props.showTree && offersTree
  return (
    <div className={styles.tools}>
      <Segmented
        label={barTexts.view}
        value={isTree ? 'tree' : 'text'}
        options={views}
        disabled={!offersTree}
        onChange={view => props.onShowTree(view === 'tree')}
      />
      {part !== null && tab !== 'headers' && (
        <DecoderMenu
          label={barTexts.decoder(tab)}
          title={`${barTexts.decoder(tab)}: ${describeDetection(part).reason}`}
          choice={choices[tab]}
          onChoose={choice => props.onChoices({ ...choices, [tab]: choice })}
          automatic={choices[tab] === 'auto' ? describeDetection(part) : undefined}
          suited={part.alternatives}
        />
      )}
      <Grow />
      <IconButton
        label={barTexts.bytes}
        disabled={isTree && tab === 'headers'}
        isPressed={showHex}
        onClick={() => props.onShowHex(!showHex)}
      >
        <Binary aria-hidden />
      </IconButton>
    </div>
  )
})
