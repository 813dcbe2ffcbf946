import { dirname } from 'node:path'
import { z } from 'zod'
import { refused } from '../base/failures.ts'
import type { TopicMarks } from '../contract/views/topics.ts'
import { readJsonFile, writeJsonFile } from './json-file.ts'
import type { Settings } from './settings.ts'
import { sharedValue } from './shared-value.ts'

const notesMax = 10_000

/**
 * The format of the notes file. The notes are a list, because a topic called `__proto__` could not be a key of an object. Unknown fields
 * come from later releases, and are preserved.
 */
const notesFileSchema = z.looseObject({
  version: z.literal(1),
  notes: z.array(z.looseObject({ cluster: z.string(), topic: z.string(), text: z.string() })),
})

/** Favourites are stored under the connection's id. Notes are stored under `cluster`, which stays the same even if that id changes. */
interface MarkedCluster {
  readonly connection: string
  readonly cluster: string
}

/** A user's marks on topics: favourites and notes. They are keyed by name, so they survive if a topic is recreated. */
export interface TopicMarkStore {
  read(cluster: MarkedCluster): TopicMarks
  setFavourite(cluster: MarkedCluster, topic: string, isFavourite: boolean): void
  /** An empty text deletes the note. Throws REFUSED when there are 10,000. */
  setNote(cluster: MarkedCluster, topic: string, text: string): void
}

/** Notes are stored in the file at `path`. Favourites are stored in the settings instead. */
export function openTopicMarks(
  path: string,
  settings: Pick<Settings, 'preferences' | 'change'>,
  onProblem: (problem: string) => void,
): TopicMarkStore {
  // Several processes may share the file, so it is read again before each change.
  const notesFile = sharedValue({
    folder: dirname(path),
    read: () => readJsonFile(path, notesFileSchema, { version: 1, notes: [] }, onProblem),
    write: value => writeJsonFile(path, value),
    onUnsaved: error => onProblem(`the note could not be saved: ${error.message}`),
  })
  const readFavourites = (connection: string) => parseTopicNames(settings.preferences().window[`favourites.${connection}`])
  return {
    read: ({ connection, cluster }) => ({
      favourites: readFavourites(connection),
      notes: notesFile.value.notes.filter(note => note.cluster === cluster).map(({ topic, text }) => ({ topic, text })),
    }),
    setFavourite({ connection }, topic, isFavourite) {
      const names = [...readFavourites(connection).filter(name => name !== topic), ...(isFavourite ? [topic] : [])]
      settings.change({ window: { [`favourites.${connection}`]: JSON.stringify(names) } })
    },
    setNote({ cluster }, topic, text) {
      notesFile.change(before => {
        const otherNotes = before.notes.filter(note => note.cluster !== cluster || note.topic !== topic)
        if (text === '') return { ...before, notes: otherNotes }
        if (otherNotes.length >= notesMax)
          throw refused('there are already 10,000 notes, which is the limit', 'Delete one first.')
        return { ...before, notes: [...otherNotes, { cluster, topic, text }] }
      })
    },
  }
}

/** Parses a JSON array of topic names. Returns an empty list if the text is missing or invalid. */
function parseTopicNames(text: string | undefined): string[] {
  try {
    return z.array(z.string()).parse(JSON.parse(text ?? '[]'))
  } catch {
    return []
  }
}
