/** The meaning of a colour. Each is a colour token. */
export type Tone = 'good' | 'warn' | 'bad' | 'info' | 'muted' | 'accent'
