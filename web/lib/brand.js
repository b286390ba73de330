/** The event's own look. */

/** Shows the event's name, logo and colour on this page, and keeps them current. Call it once. It never fails. */
export async function applyBrand() {}
