import { formatTime } from '../../../widgets/display/time.ts'

const isoTime = /\d{4}-\d{2}-\d{2}T[\d:.]+Z/g

/** Converts the times in a message of the main process to the chosen time zone. */
export const formatNoteInZone = (note: string, zone: string): string => {
  const text = note.replaceAll(isoTime, iso => `${formatTime(Date.parse(iso), zone)} (${zone})`)
  return text.slice(0, 1).toUpperCase() + text.slice(1)
}
