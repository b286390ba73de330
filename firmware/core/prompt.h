/* What the pin asks its wearer to press the button for. */
#ifndef PINFOLD_PROMPT_H
#define PINFOLD_PROMPT_H

/* How long the display must have shown what a press means before one counts: a finger that is on its way was meant for what
   was shown before. */
#define PHONE_SETTLE_MS 1000u

enum phone_prompt {
	PHONE_NOTHING,
	PHONE_PROVE, /* to pair the pin with a wearer */
	PHONE_WIPE,  /* to forget everything */
};

/* What a prompt asks the wearer to do next. */
enum prompt_step {
	PROMPT_SINGLE_PRESS, /* the only step if one press is enough */
	PROMPT_WAIT,
	PROMPT_FIRST_PRESS,
	PROMPT_SECOND_PRESS,
};

#endif
