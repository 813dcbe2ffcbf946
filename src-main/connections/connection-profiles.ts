// Holds the profile of each connection: its name, bootstrap servers and security settings, without secrets. A profile is either saved in
// the app's settings, or kept in memory, as for the local cluster, a cluster that the command line has opened, or a lab's practice cluster.
import type { ConnectionView } from '../contract/views/app.ts'
import type { ConnectionProfile } from '../settings/settings-files.ts'
import type { Settings } from '../settings/settings.ts'

/** A profile with the `kind` of its connection. Saved profiles have the kind `foreign`, which means any cluster but the app's own. */
export type ProfileWithKind = Omit<ConnectionView, 'secretsKept'>

type SavedProfiles = Pick<Settings, 'profiles' | 'changeProfiles'>

const practiceSettings = {
  name: 'Practice cluster',
  kind: 'practice',
  readOnly: true,
  colour: null,
  security: null,
  registry: null,
} as const

export class ConnectionProfileStore {
  readonly #settings: SavedProfiles
  #unsaved: readonly ProfileWithKind[]
  #practice: ProfileWithKind | undefined

  constructor(settings: SavedProfiles, unsaved: readonly ProfileWithKind[]) {
    this.#settings = settings
    this.#unsaved = unsaved
  }

  /** Returns the unsaved profiles, then the saved ones, and last that of the practice cluster. */
  list(): ProfileWithKind[] {
    const saved = this.#settings.profiles().map(profile => ({ ...profile, kind: 'foreign' as const }))
    return [...this.#unsaved, ...saved, ...(this.#practice === undefined ? [] : [this.#practice])]
  }

  addSaved(profile: ConnectionProfile): void {
    this.#settings.changeProfiles(profiles => [...profiles.filter(other => other.id !== profile.id), profile])
  }

  addUnsaved(profile: ConnectionProfile): void {
    this.#unsaved = [...this.#unsaved, { ...profile, kind: 'foreign' }]
  }

  /** Changes the fields that are not undefined in the patch, whether the profile is saved or not. */
  update(id: string, patch: object): void {
    const changes: object = Object.fromEntries(Object.entries(patch).filter(([, value]) => value !== undefined))
    this.updateUnsaved(id, changes)
    const isSaved = this.#settings.profiles().some(profile => profile.id === id)
    if (isSaved) this.#settings.changeProfiles(profiles => profiles.map(it => (it.id === id ? { ...it, ...changes } : it)))
  }

  updateUnsaved(id: string, changes: object): void {
    this.#unsaved = this.#unsaved.map(it => (it.id === id ? { ...it, ...changes } : it))
  }

  remove(id: string): void {
    this.#unsaved = this.#unsaved.filter(profile => profile.id !== id)
    this.#settings.changeProfiles(profiles => profiles.filter(profile => profile.id !== id))
  }

  /** Undefined removes the practice cluster. */
  setPractice(address: Pick<ConnectionView, 'id' | 'bootstrap'> | undefined): void {
    this.#practice = address === undefined ? undefined : { ...practiceSettings, ...address }
  }
}
