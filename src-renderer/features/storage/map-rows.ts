/** The rows of the map of a partition, from top to bottom. */
export const mapRows = {
  scale: { y: 0, height: 18 },
  segments: { y: 20, height: 46 },
  offsets: { y: 70, height: 18 },
  times: { y: 89, height: 18 },
  batches: { y: 112, height: 34 },
  records: { y: 152, height: 30 },
  fields: { y: 188, height: 22 },
  bytes: { y: 214, height: 34 },
} as const
export type MapRow = keyof typeof mapRows
export const mapHeightPx = 250

export const isInRow = (row: MapRow, y: number): boolean => y >= mapRows[row].y && y < mapRows[row].y + mapRows[row].height
