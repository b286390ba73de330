/** An action's error if the page itself refuses the input. Its message is in the reader's language. */
export class Invalid extends Error {}
