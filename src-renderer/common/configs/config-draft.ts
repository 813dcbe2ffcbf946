// Lets other pages propose changes to a topic's config. The changes wait here as a draft until the topic's Config page takes them, and
// shows them to the user for review before they are applied.
import { create } from 'zustand'

/** The proposed values, by property name. */
type ConfigDraft = Readonly<Record<string, string>>

interface PendingDraft {
  readonly connection: string
  readonly topic: string
  readonly changes: ConfigDraft
}

/** The latest draft, until a Config page picks it up. */
const usePendingDraft = create<{ readonly draft: PendingDraft | null }>(() => ({ draft: null }))

/** Hands changes to the Config page of the topic, which opens them in its review. */
export const setConfigDraft = (connection: string, topic: string, changes: ConfigDraft): void =>
  usePendingDraft.setState({ draft: { connection, topic, changes } })

/** Returns and removes the topic's pending draft. */
export function takeConfigDraft(connection: string, topic: string): ConfigDraft | undefined {
  const { draft } = usePendingDraft.getState()
  if (draft?.connection !== connection || draft.topic !== topic) return undefined
  usePendingDraft.setState({ draft: null })
  return draft.changes
}
