import { useState } from 'react'
import { Bookmark } from 'lucide-react'
import { useRemembered } from '../../../preferences/use-remembered.ts'
import { Button, IconButton } from '../../../widgets/button.tsx'
import { Dialog } from '../../../widgets/dialog.tsx'
import { Checkbox, TextField } from '../../../widgets/fields.tsx'
import { Menu } from '../../../widgets/menu.tsx'
import type { MenuEntry } from '../../../widgets/menu.tsx'
import type { FilterDraft } from './filter-draft.ts'
import {
  savedFilterText,
  isSavedFilters,
  noFilters,
  pinnedOf,
  recentOf,
  withPin,
  withSaved,
  withoutSaved,
} from './saved-filters.ts'
import type { SavedFilters } from './saved-filters.ts'
import { texts } from './texts.ts'
import styles from './scan.module.css'

const words = texts.savedFilters

export const useSavedFilters = () => useRemembered<SavedFilters>('scan.filters', noFilters, isSavedFilters)

export interface SavedMenuProps {
  readonly topicKey: string
  readonly draft: FilterDraft
  /** Puts the filter into the box and starts a scan. */
  readonly onRun: (draft: FilterDraft) => void
}

const labelCharsMax = 70
const short = (text: string): string => (text.length > labelCharsMax ? `${text.slice(0, labelCharsMax - 1)}…` : text)

/** Lists saved and recent filters, and saves the current one. */
export function SavedMenu({ topicKey, draft, onRun }: SavedMenuProps) {
  const [kept, keep] = useSavedFilters()
  const [asked, ask] = useState<'save' | 'manage' | null>(null)
  const recent = recentOf(kept, topicKey)
  const entries: MenuEntry[] = [
    {
      label: words.save,
      disabledReason: savedFilterText(draft) === '' ? words.isEmpty : undefined,
      run: () => ask('save'),
    },
    {
      label: words.manage,
      disabledReason: kept.saved.length === 0 ? words.none : undefined,
      run: () => ask('manage'),
    },
    ...titled(
      words.saved,
      kept.saved.map(({ name, draft: saved }) => ({ label: name, hint: short(savedFilterText(saved)), run: () => onRun(saved) })),
    ),
    ...titled(
      words.recent,
      recent.map(one => ({ label: short(savedFilterText(one)), run: () => onRun(one) })),
    ),
  ]
  return (
    <>
      <Menu entries={entries} align="end">
        <IconButton label={words.name} className={styles.inside ?? ''}>
          <Bookmark aria-hidden />
        </IconButton>
      </Menu>
      {asked === 'save' && (
        <SaveDialog
          draft={draft}
          onClose={() => ask(null)}
          onSave={(name, isPinned) => keep(withSaved(kept, name, draft, isPinned ? topicKey : null))}
        />
      )}
      {asked === 'manage' && <ManageDialog topicKey={topicKey} kept={kept} keep={keep} onClose={() => ask(null)} />}
    </>
  )
}

const titled = (label: string, entries: readonly MenuEntry[]): MenuEntry[] =>
  entries.length === 0 ? [] : [{ kind: 'separator' }, { kind: 'title', label }, ...entries]

interface SaveDialogProps {
  readonly draft: FilterDraft
  readonly onClose: () => void
  readonly onSave: (name: string, isPinned: boolean) => void
}

function SaveDialog({ draft, onClose, onSave }: SaveDialogProps) {
  const [name, setName] = useState('')
  const [isPinned, setPinned] = useState(true)
  const trimmed = name.trim()
  const save = () => {
    if (trimmed === '') return
    onSave(trimmed, isPinned)
    onClose()
  }
  return (
    <Dialog
      title={words.saveTitle}
      isOpen
      onClose={onClose}
      onSubmit={save}
      actions={
        <Button tone="primary" submits disabledReason={trimmed === '' ? words.nameMissing : undefined}>
          {words.saveTitle}
        </Button>
      }
    >
      <code className={styles.quoted}>{savedFilterText(draft)}</code>
      <TextField label={words.filterName} value={name} onChange={setName} maxLength={80} autoFocus />
      <Checkbox label={words.pin} checked={isPinned} onChange={setPinned} />
    </Dialog>
  )
}

interface ManageDialogProps {
  readonly topicKey: string
  readonly kept: SavedFilters
  readonly keep: (kept: SavedFilters) => void
  readonly onClose: () => void
}

function ManageDialog({ topicKey, kept, keep, onClose }: ManageDialogProps) {
  const pinned = new Set(pinnedOf(kept, topicKey))
  return (
    <Dialog title={words.name} isOpen onClose={onClose} widthPx={680}>
      {kept.saved.length === 0 && <span className="muted">{words.none}</span>}
      <ul className={styles.savedList}>
        {kept.saved.map(filter => (
          <li key={filter.name}>
            <span className="cut" title={filter.name}>
              {filter.name}
            </span>
            <code className="cut muted" title={savedFilterText(filter.draft)}>
              {savedFilterText(filter.draft)}
            </code>
            <Checkbox
              label={words.pinnedHere}
              checked={pinned.has(filter)}
              onChange={isPinned => keep(withPin(kept, filter.name, topicKey, isPinned))}
            />
            <Button onClick={() => keep(withoutSaved(kept, filter.name))} aria-label={words.deleteOne(filter.name)}>
              {words.delete}
            </Button>
          </li>
        ))}
      </ul>
    </Dialog>
  )
}
