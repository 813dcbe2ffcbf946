/** The raw input for a secret. Stored secrets are never displayed: empty text keeps the stored one, and `isForgotten` deletes it. */
export interface SecretDraft {
  readonly text: string
  readonly isForgotten: boolean
}

export const noSecret: SecretDraft = { text: '', isForgotten: false }
