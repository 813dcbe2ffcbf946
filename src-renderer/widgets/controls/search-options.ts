export interface SearchOption {
  readonly value: string
  readonly label: string
  readonly hint?: string
}

export const toOption = (name: string): SearchOption => ({ value: name, label: name })

/** Returns the options that contain every word in their label or hint. An exact match comes first, because Enter chooses it. */
export function filterOptions(options: readonly SearchOption[], text: string): readonly SearchOption[] {
  const typed = text.trim()
  if (typed === '') return options
  const words = typed.toLowerCase().split(/\s+/)
  const found = options.filter(({ label, hint }) => {
    const searched = (hint === undefined ? label : `${label} ${hint}`).toLowerCase()
    return words.every(word => searched.includes(word))
  })
  return [...found.filter(({ label }) => label === typed), ...found.filter(({ label }) => label !== typed)]
}

/** The CSS width that a popup needs for its longest label, as far as the window allows. */
export function estimatePopupWidth(options: readonly SearchOption[]): string {
  // A character is about 0.55 em wide, and 5 em are for the padding and the check mark.
  const length = options.reduce((longest, { label }) => Math.max(longest, label.length), 0)
  return `min(90vw, ${Math.ceil(length * 0.55) + 5}em)`
}
