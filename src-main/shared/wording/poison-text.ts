import type { Poison } from '../../contract/views/records.ts'

export const formatPoison = (part: 'key' | 'value', { problem, basis }: Poison): string => `The ${part} ${problem}. ${basis}`
