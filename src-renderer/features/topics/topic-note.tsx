// The two marks that a user can put on a topic: a favourite star and a note.
import { useState } from 'react'
import { Pencil, Star } from 'lucide-react'
import { noteCharsMax } from '../../../src-main/contract/limits.ts'
import { bridge } from '../../bridge/bridge.ts'
import { setFavourite, useTopicMarks } from '../../common/topics/topic-marks.ts'
import { openWithAction } from '../../navigation/page-actions.ts'
import type { RouteOf } from '../../navigation/pages.ts'
import { IconButton } from '../../widgets/controls/button.tsx'
import { FormDialog } from '../../widgets/dialogs/form-dialog.tsx'
import { TextArea } from '../../widgets/controls/fields.tsx'
import { useAction } from '../../widgets/use-action.ts'
import styles from './topics.module.css'
import { texts } from './texts.ts'

const words = texts.marks

interface TopicProps {
  readonly connection: string
  readonly topic: string
}

/** Toggles whether the topic is a favourite. In a list, the star is not a tab stop, because keyboard users have the row menu. */
export const FavouriteStar = ({
  connection,
  topic,
  isOn,
  isInList = false,
}: TopicProps & { readonly isOn: boolean; readonly isInList?: boolean }) => (
  <button
    type="button"
    className={styles.star}
    tabIndex={isInList ? -1 : 0}
    aria-pressed={isOn}
    aria-label={words.favouriteOf(topic)}
    title={isOn ? words.unfavourite : words.favourite}
    onClick={() => setFavourite(connection, topic, !isOn)}
    onDoubleClick={event => event.stopPropagation()}
  >
    <Star size={isInList ? 12 : 14} fill={isOn ? 'currentColor' : 'none'} aria-hidden />
  </button>
)

/** Shows a topic's note on one line below its title. */
export function TopicNote({ route, note }: { readonly route: RouteOf<'topic'>; readonly note: string }) {
  return (
    <div className={styles.note} role="note" aria-label={words.noteOf(route.topic)}>
      <p title={note}>{note}</p>
      <IconButton label={words.editNote} onClick={() => openWithAction(route, 'edit-note')}>
        <Pencil aria-hidden />
      </IconButton>
    </div>
  )
}

/** Edits a topic's note. Saving an empty text deletes the note. */
export function NoteDialog({ connection, topic, onClose }: TopicProps & { readonly onClose: () => void }) {
  const { isKnown: areNotesLoaded, notes } = useTopicMarks(connection)
  const [editedNote, setEditedNote] = useState<string | undefined>()
  const note = editedNote ?? notes.get(topic) ?? ''
  const saving = useAction(() => bridge.call('marks.set', { connection, topic, note }).then(onClose))
  if (!areNotesLoaded) return null
  return (
    <FormDialog
      title={words.noteOf(topic)}
      isOpen
      onClose={onClose}
      onSubmit={() => void saving.run()}
      failure={saving.failure}
      action={note.trim() === '' && notes.has(topic) ? words.deleteNote : words.save}
    >
      <TextArea
        label={words.note}
        hideLabel={true}
        hint={words.hint}
        placeholder={words.placeholder}
        value={note}
        onChange={setEditedNote}
        rows={4}
        maxLength={noteCharsMax}
        onKeyDown={event => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && void saving.run()}
      />
    </FormDialog>
  )
}
