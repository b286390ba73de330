package server

import gatewayv1 "pinfold/proto/pinfold/gateway/v1"

// noteService implements NoteService.
type noteService struct {
	gatewayv1.UnimplementedNoteServiceServer
	api *api
}

func newNoteService(a *api) *noteService { return &noteService{api: a} }
