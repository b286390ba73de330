//go:build browser || firmware

package browsertest

import (
	"context"
	"strings"

	"github.com/chromedp/chromedp"
)

// Poll waits until a condition is truthy in the open page. Just after a navigation, chromedp may still address the previous page,
// so Poll also waits for it to learn of the new one.
func Poll(ctx context.Context, condition string, options ...chromedp.PollOption) error {
	for {
		_, err := chromedp.Run(ctx, chromedp.Poll[chromedp.Void](condition, options...))
		if err == nil || !strings.Contains(err.Error(), "Cannot find context with specified id") {
			return err
		}
	}
}
